package laconic.compress;

/** The type tags of compressed vectors in the wire format. The order is part of the format: append only, at most 32. */
enum Kind {
    ZERO(ZeroCode.INSTANCE),
    DENSE(new DenseCode()),
    INDEXED(new IndexedCode()),
    SUBSET(SeededCode.SUBSET),
    COMMON_SUBSET(SeededCode.COMMON_SUBSET),
    PERMUTED(SeededCode.PERMUTED),
    QSGD(new QsgdCode()),
    NATURAL(new NaturalCode()),
    SIGN(new SignCode()),
    BERNOULLI(SeededCode.BERNOULLI),
    LAZY(new LazyCode()),
    EXPONENTIAL(new GridCode(true)),
    GRID(new GridCode(false)),
    NATURAL_DITHERING(new DitheringCode(true)),
    EXPONENTIAL_DITHERING(new DitheringCode(false)),
    SCALED(new ScaledCode()),
    BLOCKS(new BlocksCode()),
    LOW_RANK(new LowRankCode()),
    INTEGER(new IntegerCode()),
    FRAGMENT(new FragmentCode()),
    BLOCK_SIGNS(new BlockSignsCode()),
    LOW_RANK_SIGNS(new LowRankSignsCode());

    private static final Kind[] KINDS = values();

    static final int COUNT = KINDS.length;

    private final Code node;

    Kind(Code node) {
        this.node = node;
    }

    static Kind of(int ordinal) {
        return KINDS[ordinal];
    }

    Code node() {
        return node;
    }
}
