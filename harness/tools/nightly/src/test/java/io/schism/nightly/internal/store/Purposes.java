package io.schism.nightly.internal.store;

/** A shorthand for scripted campaigns: 0 is the canary, -1 a regression file, and any other number a planned run. */
public final class Purposes {
    private Purposes() {}

    public static Purpose of(int number) {
        return switch (number) {
            case 0 -> new Purpose.Canary();
            case -1 -> new Purpose.Regression(SampleRuns.ETCD, "a.yaml", "");
            default -> new Purpose.Planned(number);
        };
    }

    public static int numberOf(CampaignRun run) {
        if (run.purpose() instanceof Purpose.Planned planned) {
            return planned.number();
        }
        return run.canary() ? 0 : -1;
    }
}
