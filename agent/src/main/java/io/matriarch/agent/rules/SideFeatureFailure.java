package io.matriarch.agent.rules;

/** An exception from a part of the agent's step that the step can do without. */
public final class SideFeatureFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String feature;

    public SideFeatureFailure(String feature, Throwable cause) {
        super(cause);
        this.feature = feature;
    }

    public String feature() {
        return feature;
    }
}
