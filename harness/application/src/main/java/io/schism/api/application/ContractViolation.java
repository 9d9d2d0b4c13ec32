package io.schism.api.application;

/**
 * Reports that a state machine broke a rule that its Raft library enforces or relies on. The message is one line that
 * says what the state machine did, what the library requires, and how to fix it.
 */
public final class ContractViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String rule;

    /**
     * Creates a violation.
     *
     * @param rule a stable name, such as {@code consumed-buffer}
     */
    public ContractViolation(String rule, String message) {
        super(message);
        this.rule = rule;
    }

    /** Returns the name of the broken rule. */
    public String rule() {
        return rule;
    }
}
