package io.schism.it.bench;

/**
 * What one command cost.
 *
 * @param wall the seconds from its start to its exit
 * @param cpu its seconds of CPU time, with those of the processes that it waited for
 * @param megabytes the peak resident memory of its largest process
 * @param seconds the part of {@code wall} that ratios compare
 * @param work the units of work that it did in those seconds
 */
record Measurement(Outcome outcome, double wall, double cpu, double megabytes, double seconds, double work) {
    enum Outcome {
        DONE(""),
        /** It was stopped at the time limit, so its measurements are lower bounds. */
        STOPPED("stopped"),
        /** It gave up without a verdict. */
        UNKNOWN("unknown"),
        /** It gave the wrong verdict, or an error. */
        FAILED("FAILED");

        final String label;

        Outcome(String label) {
            this.label = label;
        }
    }

    boolean done() {
        return outcome == Outcome.DONE;
    }

    /** Returns the seconds per unit of work. */
    double cost() {
        return seconds / work;
    }

    Measurement per(double units) {
        return new Measurement(outcome, wall, cpu, megabytes, seconds, units);
    }

    Measurement counting(double part) {
        return new Measurement(outcome, wall, cpu, megabytes, part, work);
    }
}
