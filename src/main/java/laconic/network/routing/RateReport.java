package laconic.network.routing;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import laconic.network.link.LinkMeter.Rate;
import laconic.network.socket.TcpConnection;

/** What an endpoint tells the server endpoint: the rates at which it sends to other endpoints, as far as they have changed. */
record RateReport(Map<String, Rate> byReceiver) {

    /** A rate that has changed by a smaller factor is not worth a packet. */
    private static final double NEWS = 1.05;

    static boolean differ(double one, double other) {
        return Double.isFinite(one) != Double.isFinite(other) || Math.max(one, other) > NEWS * Math.min(one, other);
    }

    /** @param told null for nothing */
    static boolean isNews(Rate rate, Rate told) {
        return told == null
                || rate.isFull() != told.isFull()
                || differ(rate.bitsPerSecond(), told.bitsPerSecond())
                || differ(rate.usual(), told.usual());
    }

    byte[] bytes() {
        return TcpConnection.bytesOf(out -> {
            for (Map.Entry<String, Rate> each : byReceiver.entrySet()) {
                out.writeUTF(each.getKey());
                out.writeFloat((float) each.getValue().bitsPerSecond());
                out.writeBoolean(each.getValue().isFull());
                out.writeFloat((float) each.getValue().usual());
            }
        });
    }

    static RateReport read(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        Map<String, Rate> rates = new TreeMap<>();
        while (in.available() > 0) {
            rates.put(in.readUTF(), new Rate(in.readFloat(), in.readBoolean(), in.readFloat()));
        }
        return new RateReport(rates);
    }
}
