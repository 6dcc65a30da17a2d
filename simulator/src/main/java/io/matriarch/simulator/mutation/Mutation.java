package io.matriarch.simulator.mutation;

/**
 * One change to the byte code of one method. A hook is a static method of the simulator with public types. Any
 * parameters beyond the documented ones receive the rewritten method's {@code this}, if it has one, and its parameters.
 */
public sealed interface Mutation {

    /** The method that is changed. */
    MethodRef in();

    /** It does nothing but return {@code constant}. */
    record AlwaysReturn(MethodRef in, Constant constant) implements Mutation {}

    /** It does not call {@code callee}, which has to return nothing or its receiver. */
    record SkipCall(MethodRef in, MethodRef callee) implements Mutation {}

    /** It calls {@code callee}, and goes on as if that had returned {@code constant}. */
    record CallYields(MethodRef in, MethodRef callee, Constant constant) implements Mutation {}

    /** It calls {@code hook} instead of {@code callee}, with the same receiver and arguments. */
    record ReplaceCall(MethodRef in, MethodRef callee, MethodRef hook) implements Mutation {}

    /**
     * What it hands to {@code callee} goes through {@code hook} first.
     *
     * @param index of the argument, from 0, the receiver not counted
     */
    record MapArgument(MethodRef in, MethodRef callee, int index, MethodRef hook) implements Mutation {}

    /** What it returns goes through {@code hook} first. */
    record MapResult(MethodRef in, MethodRef hook) implements Mutation {}

    /** Where it reads {@code field} of any object it gets {@code other}, of the same class and type. */
    record ReadAnotherField(MethodRef in, String field, String other) implements Mutation {}

    static Mutation alwaysReturn(String in, Constant constant) {
        return new AlwaysReturn(MethodRef.of(in), constant);
    }

    static Mutation skipCall(String in, String callee) {
        return new SkipCall(MethodRef.of(in), MethodRef.of(callee));
    }

    static Mutation callYields(String in, String callee, Constant constant) {
        return new CallYields(MethodRef.of(in), MethodRef.of(callee), constant);
    }

    static Mutation replaceCall(String in, String callee, String hook) {
        return new ReplaceCall(MethodRef.of(in), MethodRef.of(callee), MethodRef.of(hook));
    }

    static Mutation mapArgument(String in, String callee, int index, String hook) {
        return new MapArgument(MethodRef.of(in), MethodRef.of(callee), index, MethodRef.of(hook));
    }

    static Mutation mapResult(String in, String hook) {
        return new MapResult(MethodRef.of(in), MethodRef.of(hook));
    }

    static Mutation readAnotherField(String in, String field, String other) {
        return new ReadAnotherField(MethodRef.of(in), field, other);
    }
}
