package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import java.util.List;
import java.util.regex.Pattern;

/** Gives a fate to the keys that belong to no system: those of containers and units, and whatever an importer has left. */
final class RemainingKeys {

    private static final Pattern LIMITS = Pattern.compile("(.*\\.)?resources\\.limits\\..*|ulimits\\..*"
            + "|mem(swap)?_limit|cpus(et)?|cpu_quota|Memory(Max|High|Limit)|CPUQuota|Limit[A-Z]+|TasksMax");

    /** The keys that only name a container or a unit, and connect it. Its image and its storage have lines of their own. */
    private static final Pattern PLUMBING = Pattern.compile("apiVersion|kind|(container_|host)?name|image(PullPolicy)?"
            + "|(ports|expose|volumes|volumeMounts)(\\..*)?|env_file|terminationMessage\\w+"
            + "|Type|NotifyAccess|User|Group|WorkingDirectory|Standard(Output|Error)|(Syslog|Log)[A-Z]\\w*");

    /** The sections of a unit that say when it first starts, without the keys that stop it or end its restarts. */
    private static final Pattern ORDERING =
            Pattern.compile("(Install|X-[\\w-]+)\\..*|Unit\\.(?!StartLimit|BindsTo|PartOf|\\w+Action).*");

    /** The commands and variables of a service, in a section where systemd does not look for them. */
    private static final Pattern MISPLACED =
            Pattern.compile("(Unit|Install|no section)\\.((Environment|Exec|Restart)\\w*|[A-Z0-9_]+|--.*)");

    /** Further keys of a container that are spelled like those of a server. */
    private static final Pattern SUPERVISION = Pattern.compile("restart|init|privileged|(sysctls|deploy)\\..*");

    private RemainingKeys() {}

    /** Returns a server without the keys of its container that an importer could take for keys that its program ignores. */
    static Server forImporter(Server server) {
        List<Assignment> own = server.keys().stream()
                .filter(key -> !is(LIMITS, key) && !is(SUPERVISION, key))
                .toList();
        return new Server(own, server.reader(), server.deployment());
    }

    /** Gives a fate to every key of a server that has none. One that nobody knows may matter, and is dropped for a reason. */
    static void settle(Server server, String reason, KeyAccount account) {
        for (Assignment key : account.unsettled(server.keys())) {
            if (is(LIMITS, key)) {
                account.drop(key, "the run limits no resources");
            } else if (is(MISPLACED, key)) {
                account.ignore(key, "systemd does not read it in that section");
            } else if (is(PLUMBING, key) || is(ORDERING, key)) {
                account.replace(key, "the run's own processes");
            } else {
                account.drop(key, reason);
            }
        }
    }

    private static boolean is(Pattern names, Assignment key) {
        return key.syntax() == Syntax.KEY && names.matcher(key.name()).matches();
    }
}
