package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Source;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.secret.Secrets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Takes from a configuration what {@code tune} would, for a system that imports no more than that. */
final class TimeoutImport {

    private TimeoutImport() {}

    /**
     * Returns the settings, and the fates of the keys that have become some.
     *
     * @param given the user's settings, which take precedence
     */
    static Imported of(ServerFile file, Map<String, String> given) {
        TimeoutModel model = file.model().orElseThrow();
        Configuration read = ServerFile.about(
                file.path(), () -> Configuration.read(file.path().toString(), file.text(), model, Optional.empty()));
        List<Assignment> keys = file.first().keys();
        KeyAccount account = new KeyAccount();
        Map<String, String> settings = new LinkedHashMap<>();
        read.otherKeys().forEach((name, value) -> {
            Assignment key = keys.stream()
                    .filter(each -> each.name().equals(name) && each.value().equals(value))
                    .findFirst()
                    .orElse(new Assignment(name, value, Syntax.KEY, true));
            Optional<String> setting = model.settingFor(name)
                    .filter(_ -> Secrets.seal(name, value).equals(value) && !value.matches(".*[/:$].*"));
            if (setting.isEmpty()) {
                account.drop(key, "no setting of the test's servers");
            } else if (given.containsKey(setting.get())) {
                account.drop(key, "--set overrides it");
            } else {
                settings.put(setting.get(), value);
                account.take(new Source(key, setting.get(), "", ""), setting.get(), value);
            }
        });
        Map<String, String> implied = new LinkedHashMap<>(model.settings(read.timeouts()));
        boolean overridden = implied.keySet().removeAll(given.keySet());
        implied.keySet().removeAll(settings.keySet());
        String equivalent = "as tune --check tests them: " + implied;
        List<Assignment> timeouts = account.unsettled(keys).stream()
                .filter(key -> read.stated()
                        && !key.value().isEmpty()
                        && ConfigurationParser.TIMEOUT.matcher(key.name()).find())
                .toList();
        for (Assignment key : timeouts) {
            if (overridden) {
                account.drop(key, "--set overrides timeouts");
            } else {
                account.replace(key, equivalent);
            }
        }
        if (!implied.isEmpty() && (overridden || timeouts.isEmpty())) {
            account.note(Fate.REPLACED, "the timeouts", equivalent);
        }
        settings.putAll(implied);
        return new Imported(settings, account);
    }
}
