package laconic.compress;

import java.util.ArrayList;
import java.util.List;
import laconic.math.ModelLayer;
import laconic.math.ModelSpan;
import laconic.math.Span;

/**
 * Says which entries of a message get a part of low rank, and which rank. A <b>tile</b> is the whole rows of one matrix that the message
 * carries. A direction costs about four bits for each row and each column, so a tile of few rows gets few directions.
 *
 * @param rank the most directions of a tile
 * @param matrices ascending. They may reach beyond the compressed vector at both ends
 */
public record Tiling(int rank, List<ModelLayer> matrices) {

    public static final int RANK_MAX = 8;

    /** The kernels take so many directions in one pass. */
    public static final int RANK_OF_ONE_PASS = 4;

    /** The bits that a tile's directions may cost for each entry, and for each unit of {@link #rank}. */
    private static final double BITS = 1.0 / 12;

    /** The same for a single direction, which gives most of the gain. */
    private static final double BITS_OF_FIRST = 1.25;

    /** A vector, such as a bias, is its own direction. That is worth its bits if the vectors are at most this share of the model. */
    private static final double VECTORS_SHARE = 1.0 / 16;

    /** A row-major matrix that begins at the coordinate {@code offset}. A vector has one row. */
    public record Matrix(int offset, int rows, int columns) {

        Span span() {
            return Span.all(rows * columns).shifted(offset);
        }

        /** The bits of one direction. */
        long bits() {
            return FactorCode.bits(rows) + FactorCode.bits(columns);
        }
    }

    record Tile(Matrix matrix, int rank) {}

    public Tiling {
        if (rank < 1 || rank > RANK_MAX) {
            throw new IllegalArgumentException("rank = " + rank + " is not from 1 to " + RANK_MAX);
        }
    }

    /** The tiling of a model with these layers. */
    public static Tiling of(int rank, List<ModelLayer> layers) {
        List<ModelLayer> matrices =
                layers.stream().filter(each -> each.rows() > 1).toList();
        boolean hasFewVectors = ModelLayer.size(matrices) >= (1 - VECTORS_SHARE) * ModelLayer.size(layers);
        return new Tiling(rank, hasFewVectors ? layers : matrices);
    }

    /** The tiling of a range, whose coordinates count from 0. */
    public Tiling within(ModelSpan range) {
        return new Tiling(
                rank,
                ModelLayer.reaching(matrices, range).stream()
                        .map(each ->
                                new ModelLayer(each.name(), each.offset() - range.from(), each.rows(), each.cols()))
                        .toList());
    }

    /** The most bits of the factors in a message with this span. */
    public long bits(ModelSpan sent) {
        return sent.pieces(ModelSpan.LONGEST_PIECE).stream()
                .flatMap(piece -> tiles(piece).stream())
                .mapToLong(tile -> tile.rank * tile.matrix.bits())
                .sum();
    }

    /** The tiles of a message. Their coordinates count from the span's first. */
    List<Tile> tiles(ModelSpan sent) {
        List<Tile> tiles = new ArrayList<>();
        for (ModelLayer layer : matrices) {
            Span part = layer.span().within(sent);
            Span rows = layer.wholeRowsIn(sent).within(sent);
            if (layer.rows() == 1 && !part.isEmpty()) {
                tiles.add(new Tile(new Matrix(part.from(), 1, part.length()), 1));
            } else if (!rows.isEmpty()) {
                int columns = (int) layer.cols();
                Matrix matrix = new Matrix(rows.from(), rows.length() / columns, columns);
                double bits = (double) matrix.bits() / rows.length();
                if (bits <= BITS_OF_FIRST) {
                    tiles.add(new Tile(matrix, (int) Math.max(1, Math.min(rank, rank * BITS / bits))));
                }
            }
        }
        return tiles;
    }
}
