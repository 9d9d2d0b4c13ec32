package io.schism.tune.internal.observation;

import io.schism.api.spi.admin.IndexedLogParser;
import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.spi.text.Fragments;
import io.schism.base.spi.text.IndexedText;
import io.schism.tune.internal.input.LogEnvelopes.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Lets the systems interpret one message of a log, without regard to those around it. Thread-safe. */
final class LineInterpreter {
    /** Fragments of messages about stalls and elections. Banners and markers have none. */
    private static final String[] RELEVANT = {
        "at term", "[term", "fdatasync", "sync duration", "out heartbeat", "pause in"
    };

    private static final Pattern TOOK = Pattern.compile("\\btook\\b");
    /** The number of consecutive Base64 characters that are taken for encoded text. */
    private static final int ENCODED_LENGTH = 80;
    /** The formats of Kubernetes and k3s, which share a log with an embedded etcd. */
    private static final Pattern FOREIGN = Pattern.compile("[IWEF]\\d{4} [\\d:.]++ |time=\"|Trace\\[\\d");
    /** A JSON record that ends before its message does. */
    private static final Pattern TRUNCATED = Pattern.compile("\\{(?!.*\\}$)(?!.*\"msg\":\"[^\"]*\")");
    /** Identifies warnings in the systemd journal, which does not print log levels. */
    private static final Pattern FAILURE = Pattern.compile("\\b(?:failed|error|cannot|could not|unable|rejected)\\b");

    /**
     * What a message says.
     *
     * @param system the system that wrote it, if the line shows that
     * @param deployments those that its line names
     * @param unread whether it is damaged or in an unknown format, and so may hide a stall or an election
     */
    record Reading(
            Message message,
            Optional<String> system,
            List<LogEvent> events,
            List<DeploymentProfile> deployments,
            boolean unread) {}

    private record Candidate(String name, String syslogTag, TimeoutModel model) {
        List<LogEvent> parse(IndexedText line) {
            return model instanceof IndexedLogParser parser ? parser.parseLog(line) : model.parseLog(line.text());
        }
    }

    private final List<Candidate> systems = new ArrayList<>();
    private final Fragments markers;
    /** The deployment that each of the {@link #markers} names. */
    private final List<DeploymentProfile> marked = new ArrayList<>();

    LineInterpreter(Map<String, TimeoutModel> systems) {
        List<String> texts = new ArrayList<>();
        systems.forEach((name, model) -> {
            this.systems.add(new Candidate(name, " " + name + "[", model));
            for (DeploymentProfile deployment : model.deployments()) {
                texts.addAll(deployment.markers());
                marked.addAll(Collections.nCopies(deployment.markers().size(), deployment));
            }
        });
        markers = new Fragments(texts);
    }

    Reading interpret(Message message) {
        String text = message.text();
        IndexedText line = new IndexedText(message.line());
        List<DeploymentProfile> deployments = deploymentsNamedIn(line);
        List<LogEvent> symptoms = List.of();
        if (!text.startsWith("{") && FOREIGN.matcher(text).lookingAt()) {
            return new Reading(message, Optional.empty(), symptoms, deployments, false);
        }
        IndexedText indexed = line.derive(text);
        for (Candidate system : systems) {
            List<LogEvent> events = system.parse(indexed);
            boolean tagged = line.contains(system.syslogTag);
            if (tagged
                    && events.isEmpty()
                    && !text.startsWith("{")
                    && FAILURE.matcher(text).find()) {
                events = List.of(new Symptom(Symptom.Kind.AFTERMATH, "", text, Duration.ZERO));
            }
            for (LogEvent event : events) {
                if (tagged || !(event instanceof Symptom)) {
                    return new Reading(message, Optional.of(system.name), events, deployments, isDamaged(text));
                }
            }
            symptoms = symptoms.isEmpty() ? events : symptoms;
        }
        boolean unread = isDamaged(text) || (message.time().isEmpty() && isRelevant(indexed));
        return new Reading(message, Optional.empty(), symptoms, deployments, unread);
    }

    List<DeploymentProfile> deploymentsNamedIn(IndexedText text) {
        List<DeploymentProfile> named = new ArrayList<>();
        for (int i = markers.nextIn(text, 0); i >= 0; i = markers.nextIn(text, i + 1)) {
            if (!named.contains(marked.get(i))) {
                named.add(marked.get(i));
            }
        }
        return named;
    }

    /** Recognizes binary data, and a JSON record that lacks its beginning or ends before its message does. */
    private static boolean isDamaged(String text) {
        boolean oneLine = true;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~') {
                if (c < '\t' || c == '\uFFFD') {
                    return true;
                }
                oneLine = false; // as far as this loop can tell
            }
        }
        int brace = text.indexOf('{');
        if (brace == 0) {
            return !(oneLine && text.endsWith("}")) && TRUNCATED.matcher(text).lookingAt();
        }
        int field = text.indexOf("\":\"");
        return field >= 0 && (brace < 0 || field < brace);
    }

    private static boolean isRelevant(IndexedText message) {
        return message.containsAny(RELEVANT)
                || (message.contains("took") && TOOK.matcher(message.text()).find())
                || hasEncodedText(message.text());
    }

    private static boolean hasEncodedText(String text) {
        int run = 0;
        for (int i = 0; i < text.length() && run < ENCODED_LENGTH; i++) {
            char c = text.charAt(i);
            run = c == '+' || c == '/' || (c <= 'z' && Character.isLetterOrDigit(c)) ? run + 1 : 0;
        }
        return run == ENCODED_LENGTH;
    }
}
