package io.schism.nightly.internal.store;

import io.schism.base.spi.input.InputValue;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import java.util.Map;

/** Checks the tests in stored records, which have the keys of a test file. */
public final class StoredTests {
    private static final List<String> KEYS =
            TestKey.all().stream().map(TestKey::name).toList();

    private StoredTests() {}

    /** Returns a stored test, or throws an exception if it has an unknown key. */
    public static TestSpec read(Map<String, Object> test) {
        InputValue.of("the test", test).requireKeysAmong(KEYS);
        return TestSpec.fromMap(test);
    }
}
