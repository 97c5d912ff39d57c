package laconic.method;

import java.util.List;
import laconic.replica.Stream;

/** A method with one stream in each direction. */
public interface TwoStreams extends ServerMethod {

    Stream downlink();

    Stream uplink();

    @Override
    default List<Stream> streams() {
        return List.of(downlink(), uplink());
    }

    /** A method whose downlink is its {@linkplain #modelStreams model stream}. */
    interface SendingModel extends TwoStreams {

        @Override
        default List<Stream> modelStreams() {
            return List.of(downlink());
        }
    }
}
