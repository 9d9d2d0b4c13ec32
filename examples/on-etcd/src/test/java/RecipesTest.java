import io.schism.core.ClusterTest;
import io.schism.roles.Etcd;
import io.schism.roles.RoleTest;
import org.junit.jupiter.api.Test;

/** Tests each recipe in its role. With -Dbuggy, every test fails. */
class RecipesTest {
    static RoleTest lock(boolean buggy) {
        return Etcd.lock(self -> new Recipes(self.endpoints(), buggy), Recipes::lock, Recipes::unlock, Recipes::onLoss);
    }

    static RoleTest election(boolean buggy) {
        return Etcd.election((self, worked) -> new Recipes(self.endpoints(), buggy).whileLeading(worked));
    }

    static RoleTest registry(boolean buggy) {
        return Etcd.registry(self -> new Recipes(self.endpoints(), buggy).register(self.id()), Recipes::services);
    }

    static RoleTest value(boolean buggy) {
        return Etcd.watchedValue(
                "/config", (self, listener) -> new Recipes(self.endpoints(), buggy).follow("/config", listener));
    }

    @Test
    void lockHasOneHolder() {
        lock(Boolean.getBoolean("buggy")).verify();
    }

    @Test
    void lockHasOneHolderWithTlsAndAUser() {
        lock(Boolean.getBoolean("buggy"))
                .on(ClusterTest.of("etcd").nodes(3).set("tls", "mutual").set("auth", "on"))
                .verify();
    }

    @Test
    void electionHasOneLeader() {
        election(Boolean.getBoolean("buggy")).verify();
    }

    @Test
    void registryListsTheLiveInstances() {
        registry(Boolean.getBoolean("buggy")).verify();
    }

    @Test
    void configurationIsCurrent() {
        value(Boolean.getBoolean("buggy")).verify();
    }
}
