package io.matriarch.simulator.mutant;

/** The constants that mutations use. */
final class Constants {

    static final Constant NOTHING = new Constant.Nothing();
    static final Constant TRUE = new Constant.Bool(true);
    static final Constant FALSE = new Constant.Bool(false);
    static final Constant NONE = new Constant.Whole(0);
    static final Constant EMPTY = new Constant.NoOptional();
    static final Constant ZERO = new Constant.NoDuration();
    static final Constant EMPTY_LIST = new Constant.NoList();

    private Constants() {}
}
