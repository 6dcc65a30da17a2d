package io.matriarch.simulator.mutation;

/** The constants that mutations use. */
public final class Constants {

    public static final Constant NOTHING = new Constant.Nothing();
    public static final Constant TRUE = new Constant.Bool(true);
    public static final Constant FALSE = new Constant.Bool(false);
    public static final Constant NONE = new Constant.Whole(0);
    public static final Constant EMPTY = new Constant.NoOptional();
    public static final Constant ZERO = new Constant.NoDuration();
    public static final Constant EMPTY_LIST = new Constant.NoList();

    private Constants() {}
}
