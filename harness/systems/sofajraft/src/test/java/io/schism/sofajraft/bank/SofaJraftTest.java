package io.schism.sofajraft.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.schism.api.application.Application;
import io.schism.base.InputException;
import io.schism.sofajraft.SofaJraft;
import io.schism.sofajraft.binding.ClosureFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SofaJraftTest {
    private static Application<JraftBank> bank() {
        return JraftBank.application(directory -> new JraftBank());
    }

    @Test
    void verifiesWithATwinInAnotherClassLoader() {
        bank().check().seed(1).cases(160).timeLimit(Duration.ofMinutes(5)).verify();
    }

    @Test
    void controlAcceptsAnyBytes() {
        bank().library()
                .control()
                .command("any", (any, state) -> new byte[any.upTo(3)])
                .query("hash", (any, state) -> "")
                .check()
                .seed(1)
                .cases(160)
                .timeLimit(Duration.ofMinutes(5))
                .verify();
    }

    @Test
    void leavesTheRpcFactoryOfOtherTestsAlone() {
        assertThat(RpcFactoryHelper.rpcFactory()).isExactlyInstanceOf(BoltRaftRpcFactory.class);
    }

    @Test
    void appliesSettingsToBothKindsOfOptions(@TempDir Path data) throws Exception {
        AtomicReference<Node> node = new AtomicReference<>();
        Application<JraftBank> application = SofaJraft.application(directory -> new JraftBank())
                .node((bank, given) -> node.set(given))
                .build()
                .set("electionTimeoutMs", "1234")
                .set("sync", "false")
                .set("readOnlyOptions", "ReadOnlyLeaseBased");

        application.library().open(application, 1, data).close();

        assertThat(node.get().getOptions().getElectionTimeoutMs()).isEqualTo(1234);
        assertThat(node.get().getRaftOptions().isSync()).isFalse();
        assertThat(node.get().getRaftOptions().getReadOnlyOptions()).isEqualTo(ReadOnlyOption.ReadOnlyLeaseBased);
    }

    @ParameterizedTest
    @CsvSource({"electionTimeoutMS, 1, electionTimeoutMs", "applyBatch, many, use an integer", "sync, yes, true"})
    void rejectsAnInvalidSetting(String name, String value, String hint) {
        assertThatThrownBy(bank().set(name, value)::verify)
                .isInstanceOf(InputException.class)
                .hasMessageContaining(hint);
        assertThatThrownBy(bank().set(name, value)::system)
                .isInstanceOf(InputException.class)
                .hasMessageContaining(hint);
    }

    @Test
    void rejectsAQueryWithoutAHandler() {
        Application<JraftBank> application = withClosures(null).query("balance", (any, bank) -> "a");

        assertThatThrownBy(application::verify)
                .isInstanceOf(InputException.class)
                .hasMessageContaining("queries(handler)");
    }

    @Test
    void blamesTheTestForAClosureFactoryThatThrows() {
        Application<JraftBank> application = withClosures((bank, command, reply) -> {
            throw new IOException("cannot decode");
        });

        assertThatThrownBy(application::verify)
                .isInstanceOf(InputException.class)
                .hasMessageContaining("cannot decode");
    }

    @Test
    void blamesTheTestForAClosureOfTheWrongClass() {
        Application<JraftBank> application = withClosures(null);

        assertThatThrownBy(application::verify)
                .isInstanceOf(InputException.class)
                .hasMessageContaining("closures(");
    }

    @Test
    void blamesTheTestForAResultOfAnUnknownType() {
        Application<JraftBank> application = withClosures((bank, command, reply) ->
                new JraftBank.BankClosure("open a", (status, balance) -> reply.send(status, new Object())));

        assertThatThrownBy(application::verify)
                .isInstanceOf(InputException.class)
                .hasMessageContaining("java.lang.Object");
    }

    /** Returns a bank without a query handler; with null, it has the default closures. */
    private static Application<JraftBank> withClosures(ClosureFactory<JraftBank> closures) {
        SofaJraft<JraftBank> builder = SofaJraft.application(directory -> new JraftBank());
        Optional.ofNullable(closures).ifPresent(builder::closures);
        return builder.build().command("open", (any, bank) -> "open a");
    }
}
