package io.schism.core;

import io.schism.results.spi.run.RunRecord;

/** Gives the tests of other packages the recorded data of a test, which the API does not expose. */
public final class TestRecords {
    private TestRecords() {}

    public static RunRecord of(ClusterTest.TestResult result) {
        return result.record();
    }
}
