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
            + "|mem(swap)?_limit|cpus|cpu_quota|Memory(Max|High|Limit)|CPUQuota|Limit[A-Z]+|TasksMax");

    /** The keys that only name a container or a unit, and connect it. Its image and its storage have lines of their own. */
    private static final Pattern PLUMBING = Pattern.compile("apiVersion|kind|(container_|host)?name|image(PullPolicy)?"
            + "|(ports|expose|volumes|volumeMounts)(\\..*)?|terminationMessage\\w+"
            + "|Description|Documentation|After|Before|Wants|WantedBy|Alias|Type|User|Group|WorkingDirectory");

    /** The keys whose items the parsers deliver as flags or variables. */
    private static final Pattern HOLDER = Pattern.compile("(?i).*(args?|arguments|flags|opts|options|env\\w*)");

    private RemainingKeys() {}

    /** Returns a server without the limits of its resources, which an importer could take for keys that it ignores. */
    static Server withoutLimits(Server server) {
        return new Server(
                server.keys().stream().filter(key -> !isLimit(key)).toList(), server.reader(), server.deployment());
    }

    private static boolean isLimit(Assignment key) {
        return key.syntax() == Syntax.KEY && LIMITS.matcher(key.name()).matches();
    }

    /** Gives a fate to every key of a server that has none. A key that nobody knows may matter, so it is dropped. */
    static void settle(Server server, KeyAccount account) {
        List<Assignment> keys = server.keys();
        for (int i = 0; i < keys.size(); i++) {
            Assignment key = keys.get(i);
            if (account.unsettled(List.of(key)).isEmpty() || holdsNext(keys, i)) {
                continue;
            }
            if (isLimit(key)) {
                account.drop(key, "the run limits no resources");
            } else if (key.syntax() == Syntax.KEY
                    && PLUMBING.matcher(key.name()).matches()) {
                account.replace(key, "the run's own processes");
            } else {
                account.drop(key, "the run has no counterpart");
            }
        }
    }

    /** Returns whether a key only introduces a list of flags, which have fates of their own. */
    private static boolean holdsNext(List<Assignment> keys, int index) {
        Assignment key = keys.get(index);
        return key.syntax() == Syntax.KEY
                && key.value().isEmpty()
                && HOLDER.matcher(key.name()).matches()
                && index + 1 < keys.size()
                && keys.get(index + 1).syntax() != Syntax.KEY;
    }
}
