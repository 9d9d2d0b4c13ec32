package io.schism.ratisdriver.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.lockstep.LockStep;
import io.schism.ratis.Ratis;
import io.schism.ratis.internal.RatisProvider;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;

class RatisDriverTest {
    private final LockStep store = LockStep.require(new RatisProvider());
    private final DatabaseProvider application = Ratis.application(directory -> new BaseStateMachine())
            .command("put", (any, state) -> "x")
            .system();

    private static SystemOptions with(Map<String, String> settings) {
        return SystemOptions.local(settings, Optional.empty());
    }

    @Test
    void acceptsAndRecordsEveryDraw() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100; i++) {
            Map<String, String> drawn = store.lockStepSettings(Map.of()).draw(random);
            assertThat(store.lockStep(with(drawn)).description()).containsAllEntriesOf(drawn);
        }
    }

    @Test
    void drawsTheDeclaredPropertiesFromTheirTypes() {
        SettingSpace space = store.lockStepSettings(Map.of());

        assertThat(space.offers("raft.server.log.read.lock.enabled", "false")).isTrue();
        assertThat(space.offers("raft.server.read.read-index.type", "APPLIED_INDEX"))
                .isTrue();
        assertThat(space.offers("raft.grpc.server.stub.pool.size", "2")).isTrue();
        assertThat(space.offers("raft.server.log.segment.size.max", "64B")).isTrue();
    }

    @Test
    void drawsTheDefaultOnlyWhereTheNodesOverrideIt() {
        SettingSpace space = store.lockStepSettings(Map.of());

        assertThat(space.offers("raft.server.log.purge.gap", "1024")).isTrue();
        assertThat(space.offers("raft.server.log.purge.upto.snapshot.index", "false"))
                .isTrue();
        assertThat(space.offers("raft.server.log.read.lock.enabled", "true")).isFalse();
    }

    @Test
    void drawsNoPropertyThatGivesUpAGuaranteeOrNamesAPlace() {
        assertThat(store.lockStepSettings(Map.of()).names())
                .noneMatch(name -> name.matches("raft.*(unsafe|memory|heartbeat-check|timeout$|dir|host|port).*"));
    }

    @Test
    void sendsWritesOnlyWithAMethodThatWrites() {
        assertThatThrownBy(() -> store.lockStep(with(Map.of("write-with", "blocking-watch"))))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("one of server, async-send");
    }

    @Test
    void onlyTheKeyValueStoreGetsTheOtherMethodsOfTheClient() {
        assertThat(store.lockStep(with(Map.of())).maintenance()).contains("blocking-watch");
        assertThat(LockStep.require(application).lockStep(with(Map.of())).maintenance())
                .isEmpty();
    }

    @Test
    void suggestsItsOwnSettingsForAMisspelledOne() {
        assertThatThrownBy(() -> store.lockStep(with(Map.of("apender", "blocking"))))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("did you mean appender?");
    }

    @Test
    void anApplicationHasTheDefaultsOfLockStep() {
        LockStep stepped = LockStep.require(application);
        Map<String, String> settings = Map.of("appender", "blocking");

        assertThat(stepped.lockStep(with(settings)).description())
                .containsAllEntriesOf(settings)
                .containsEntry("election-timeout", "300ms")
                .containsEntry("raft.server.log.appender.buffer.byte-limit", "1048576");
        assertThat(stepped.lockStepDeviations(settings).get(0)).contains("entries are limited to 1 MiB");
    }

    @Test
    void anApplicationRejectsSettingsOfTheKeyValueStore() {
        assertThatThrownBy(() -> LockStep.require(application).lockStep(with(Map.of("apply", "async"))))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("apply is not a setting");
    }
}
