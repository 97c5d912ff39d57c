package laconic.job.keeper;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import laconic.job.BackupVersion;
import laconic.job.Keeper;
import laconic.job.KeeperStatus;

/** The bytes of a keeper's answers. */
final class KeeperWire {

    private KeeperWire() {}

    static KeeperStatus status(String text) throws IOException {
        return KeeperStatus.parse(text).orElseThrow(() -> new IOException("the keeper's file \"status\" is damaged"));
    }

    static void write(Keeper.Stock stock, DataOutputStream out) throws IOException {
        out.writeLong(stock.version().session());
        out.writeLong(stock.version().round());
        out.writeLong(stock.version().nanos());
        out.writeBoolean(stock.version().isLast());
        out.writeBoolean(stock.isArriving());
        out.writeBoolean(stock.isDue());
    }

    static Keeper.Stock readStock(DataInputStream in) throws IOException {
        BackupVersion version = new BackupVersion(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
        return new Keeper.Stock(version, in.readBoolean(), in.readBoolean());
    }
}
