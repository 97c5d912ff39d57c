package laconic.experiment.data;

import java.text.Normalizer;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Maps the words of a categorical column to indices, in order of appearance or as in another table. */
final class Vocabulary {
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Map<String, String> spellings = new HashMap<>();
    private final int most;
    private final boolean closed;

    /**
     * @param known the words that get the first numbers; if there are any, no other words are accepted
     * @param most the limit on distinct words
     */
    Vocabulary(List<String> known, int most) {
        known.forEach(word -> {
            numbers.put(word, numbers.size());
            spellings.put(plain(word), word);
        });
        this.most = most;
        closed = !known.isEmpty();
    }

    /** The number of a word; −1 where it is none of those known, or one too many. */
    int number(String word) {
        Integer number = numbers.get(word);
        if (number != null) {
            return number;
        }
        if (closed || numbers.size() > most) {
            return -1;
        }
        numbers.put(word, numbers.size());
        spellings.putIfAbsent(plain(word), word);
        return numbers.size() - 1;
    }

    /** Another word that differs in letter case, a last point or blanks only; null for none. Single letters are all different. */
    String otherSpelling(String word) {
        String other = word.length() == 1 || numbers.containsKey(word) ? null : spellings.get(plain(word));
        return word.equals(other) ? null : other;
    }

    private static String plain(String word) {
        return Normalizer.normalize(word, Normalizer.Form.NFKC)
                .toLowerCase(Locale.ROOT)
                .replaceAll("\\s+", " ")
                .replaceFirst("\\.$", "");
    }

    int count() {
        return numbers.size();
    }

    List<String> sorted() {
        return numbers.keySet().stream().sorted().toList();
    }

    /** For each word's number its place among the sorted ones. */
    int[] places() {
        List<String> sorted = sorted();
        int[] places = new int[sorted.size()];
        for (int i = 0; i < places.length; i++) {
            places[numbers.get(sorted.get(i))] = i;
        }
        return places;
    }
}
