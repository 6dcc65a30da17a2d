package io.matriarch.simulator.mutation;

import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;

/**
 * A method by name, including all its overloads and their lambdas.
 *
 * @param type its binary name
 */
public record MethodRef(String type, String method) {

    private static final String OURS = "io.matriarch.";

    /**
     * Parses {@code agent.Turn#kill}: a class below {@code io.matriarch}, or one of the JDK or Akka by its full name.
     */
    static MethodRef of(String text) {
        var hash = text.indexOf('#');
        if (hash < 1 || hash == text.length() - 1) {
            throw new IllegalArgumentException("not of the form type#method: " + text);
        }
        var type = text.substring(0, hash);
        return new MethodRef(isForeign(type) ? type : OURS + type, text.substring(hash + 1));
    }

    private static boolean isForeign(String type) {
        return type.startsWith("java.") || type.startsWith("akka.");
    }

    ClassDesc owner() {
        return ClassDesc.of(type);
    }

    /** Whether {@code name} is this method, or a lambda in it. */
    boolean covers(String name) {
        return name.equals(method) || name.startsWith("lambda$" + lambdaWord() + "$");
    }

    private String lambdaWord() {
        return switch (method) {
            case ConstantDescs.CLASS_INIT_NAME -> "static";
            case ConstantDescs.INIT_NAME -> "new";
            default -> method;
        };
    }

    @Override
    public String toString() {
        return (type.startsWith(OURS) ? type.substring(OURS.length()) : type) + "#" + method;
    }
}
