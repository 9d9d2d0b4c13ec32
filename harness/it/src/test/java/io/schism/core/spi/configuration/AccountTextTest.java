package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a user reads about the keys of a file. In the table, {@code ~} ends a line. */
class AccountTextTest {
    private final KeyAccount account = new KeyAccount();

    @Test
    void namesOnlyWhatCanMatterBesideTheVerdict() {
        account.ignore(key("old-key"), "not read");

        settle("Unit.Description old-key MemoryMax Restart");

        Scope scope = new Scope(AccountText.scope(account));
        assertThat(ScopeText.gaps(scope))
                .containsExactly("of your configuration, MemoryMax (the run limits no resources), Restart (unknown)");
        assertThat(scope.items()).extracting(ScopeItem::id).contains("old-key");
        assertThat(scope.obstacle()).isEmpty();
    }

    @Test
    void dropsOfAUnitsOtherSectionsOnlyWhatStopsItOrEndsItsRestarts() {
        settle("Unit.Requires Unit.ConditionPathExists Unit.StartLimitBurst Unit.BindsTo Install.RequiredBy"
                + " X-Fleet.Global StandardOutput Install.Environment");

        assertThat(account.subjects(Fate.DROPPED)).containsExactly("Unit.StartLimitBurst", "Unit.BindsTo");
        assertThat(account.subjects(Fate.IGNORED)).containsExactly("Install.Environment");
    }

    @Test
    void listsAProductsOwnKeysWithoutTheirValues(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "token: corp-7x\nodd: 1\netcd-arg: [max-wals=7]\n");

        KeyAccount beyond = SettingsImport.beyondKeys(ServerFile.of(file, Optional.empty(), Plugins.installed()));

        assertThat(beyond.subjects(Fate.IGNORED)).contains("token", "odd");
        assertThat(beyond.toString()).doesNotContain("corp");
    }

    @Test
    void shortensManyKeysButKeepsEachInTheScope() {
        String names = "a.b.c a.b.d a.e f.g f.h f.i j.k l";

        settle(names);

        assertThat(AccountText.lines(account))
                .containsExactly("dropped a.{b.{c, d}, e}, f.{g, h, i}, j.k, l (unknown)");
        assertThat(ScopeText.gaps(new Scope(AccountText.scope(account))))
                .containsExactly("of your configuration, a.*, f.*, j.k and l (unknown)");
        assertThat(AccountText.scope(account)).extracting(ScopeItem::id).containsExactly(names.split(" ", -1));
    }

    @Test
    void showsNoSecretOfATakenKey() {
        account.take(key("db.password"), "db.password", "corp-secret-7x");

        assertThat(AccountText.lines(account)).containsExactly("took db.password");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            apiVersion: kubeadm.k8s.io/v1beta4~kind: ClusterConfiguration~etcd: {local: {}} | kubeadm | /etc/kubernetes/manifests/etcd.yaml
            etcd-arg: [max-wals=7]                                                          | k3s     | server/db/etcd/config
            replicaCount: 3~extraEnvVars: [{name: ETCD_QUOTA_BACKEND_BYTES, value: "1"}]    | chart   | the rendered pod
            """)
    void saysWhatToPassForTheFlagsThatAnInstallerAdds(
            String text, String installer, String instead, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), text.replace('~', '\n'));

        KeyAccount beyond = SettingsImport.beyondKeys(ServerFile.of(file, Optional.empty(), Plugins.installed()));

        assertThat(beyond.byReason(Fate.DROPPED).toString()).contains(installer + " adds", instead);
    }

    private void settle(String names) {
        List<Assignment> keys =
                Stream.of(names.split(" ", -1)).map(AccountTextTest::key).toList();
        RemainingKeys.settle(new Server(keys, Reader.SERVER, Optional.empty()), "unknown", account);
    }

    private static Assignment key(String name) {
        return new Assignment(name, "1", Syntax.KEY, true);
    }
}
