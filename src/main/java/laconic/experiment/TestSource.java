package laconic.experiment;

import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueType;

/**
 * The configured source of test samples: a separate file, or samples held out from the training file.
 *
 * @param file as given; null where samples of the training file are held out
 * @param held the number of held-out samples, from the end of the training file; 0 with a test file
 */
record TestSource(String file, int held) {

    static Kind<TestSource> kind() {
        Kind<Long> count = Kind.whole(1, Integer.MAX_VALUE);
        Kind<String> text = Kind.text("a file", ".*\\S.*");
        return Kind.of(
                "a file of samples, or how many of the last samples of data are held out",
                value -> {
                    boolean file = value.valueType() == ConfigValueType.STRING
                            && !String.valueOf(value.unwrapped()).matches("\\d+");
                    return (file
                                    ? Hocon.as(text, value).map(name -> new TestSource(name, 0))
                                    : Hocon.as(count, value).map(held -> new TestSource(null, held.intValue())))
                            .orElse(null);
                },
                value -> value.file == null ? String.valueOf(value.held) : ConfigUtil.quoteString(value.file));
    }
}
