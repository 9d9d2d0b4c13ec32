package io.schism.nightly.internal.store;

/** A shorthand for scripted campaigns: -1 is a regression file, and any other number a planned run. */
public final class Purposes {
    private Purposes() {}

    public static Purpose of(int number) {
        return switch (number) {
            case -1 -> new Purpose.Regression(SampleRuns.ETCD, "a.yaml", "");
            default -> new Purpose.Planned(number);
        };
    }

    public static int numberOf(CampaignRun run) {
        if (run.purpose() instanceof Purpose.Planned planned) {
            return planned.number();
        }
        return -1;
    }
}
