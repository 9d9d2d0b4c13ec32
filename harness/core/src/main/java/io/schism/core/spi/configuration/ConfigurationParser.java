package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import io.schism.base.spi.text.InputLimit;
import io.schism.checkers.UsageException;
import io.schism.core.spi.configuration.Section.Kind;
import io.schism.core.spi.configuration.Section.Overrides;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Parses a configuration into {@link Section}s. It recognizes the format by the first line, also in a string that holds
 * another file. {@link DocumentParser} handles YAML and JSON, {@link UnitParser} systemd units, and
 * {@link CommandParser} variables and command lines.
 */
final class ConfigurationParser {
    /** Matches a key, or text with a key, that may set a timeout. */
    static final Pattern TIMEOUT =
            Pattern.compile("(?i)(?<!first.)election[\\w.-]{0,20}timeout|heartbeat.?interval|rpc.timeout.m(?:in|ax)"
                    + "|ratis.minimum.timeout|HardwareSpeed");

    static final Pattern PROPERTY = Pattern.compile("!.*|[\\w-]+\\.[\\w.-]+(?:=\\S*| +[^- ].*)|[\\w.-]+ +=.*");

    /** A line of a Jinja or Go template that holds nothing but a statement. */
    private static final Pattern STATEMENT = Pattern.compile("\\s*\\{[{%][-+]?\\s*(\\w*)(?:(?![%}]}).)*+[%}]}\\s*");

    /** The keys that name a file with more keys. */
    private static final Map<Overrides, Pattern> REFERENCES = Map.of(
            Overrides.NOTHING,
            Pattern.compile("(?i)(?:.*\\.)?(?:env[-_]file|extraEnvVars(?:CM|Secret)|include(?:_vars)?|import|vars_files"
                    + "|valueFiles)|(?:.*\\.)?(?:env_file|extends|build|envFrom|valuesFrom)\\.(?:.*\\.)?"
                    + "(?:name|path|file|service|context)|extends|build"),
            Overrides.EVERYTHING,
            Pattern.compile("(?i)(?:etcd_|k3s_|rke2_)?config[-_]file|existingConfigmap"
                    + "|include(?:\\.path)?|(?:.*\\.)?patches\\.directory"));

    /** The keys with which a product uses a store that runs elsewhere. */
    private static final Pattern DATASTORE =
            Pattern.compile("(?i)external\\.endpoints|(?:k3s_|rke2_)?datastore[-_]endpoint");

    /** The keys whose value is a list of variables or arguments, or a map of them. */
    static final Pattern CARRIER =
            Pattern.compile("(?i)e|set|.*(?:args?\\+?|flags|options|env|envs|environment|vars)|config(?:uration)?");

    private static final int MAX_NESTING = 8;

    private final List<Section> sections = new ArrayList<>();
    private final Variables variables;
    private final CommandParser commands;
    private final DocumentParser documents;
    private final String program;
    private final Optional<ReferencedFiles> files;
    private final Optional<ReferencedFiles> beside;
    private int nesting;
    private int keys;

    private ConfigurationParser(String program, Optional<ReferencedFiles> files, Optional<ReferencedFiles> beside) {
        this.beside = beside;
        this.files = files;
        this.program = program;
        variables = new Variables(program);
        commands = new CommandParser(this, variables, program, files);
        documents = new DocumentParser(this, commands, variables, program, files.isPresent());
    }

    /**
     * Returns the sections of a configuration, beginning with the one for its top level.
     *
     * @param program the name of the system's executable
     * @param files present if all keys matter, and not only the timeouts
     * @throws UsageException if the text is malformed; the message continues a sentence about the file
     */
    static List<Section> parse(String text, String program, Optional<ReferencedFiles> files) {
        return parse(text, program, files, files);
    }

    /** @param beside reads the other files of a systemd unit or a Compose file, even if only the timeouts matter */
    static List<Section> parse(
            String text, String program, Optional<ReferencedFiles> files, Optional<ReferencedFiles> beside) {
        ConfigurationParser parser = new ConfigurationParser(program, files, beside);
        require(InputLimit.CONFIGURATION_LENGTH, text.length());
        if (text.contains("\0")) {
            throw new UsageException("has zero bytes, as UTF-16 and binary files do; save it as UTF-8");
        }
        Section top = parser.open("the top level", Kind.KEYS);
        Map<String, StringBuilder> hosts = PastedText.byHost(text);
        if (hosts.size() > 1) {
            hosts.forEach((host, part) -> parser.readHost(host, part.toString()));
        } else {
            String whole = beside.map(all -> all.withDropIns(text, program)).orElse(text);
            parser.read(PastedText.skip(whole, program), top);
        }
        parser.documents.resolve(parser.sections);
        parser.settleVariables();
        return parser.sections;
    }

    /** Decides about the variables that hold flags, once all commands are known. */
    private void settleVariables() {
        commands.expandLateVariables();
        boolean hasServer = sections.stream().anyMatch(section -> section.kind == Kind.SERVER);
        if (hasServer) {
            files.ifPresent(all -> all.await(commands.unknownVariables()));
        }
        for (Section section : List.copyOf(sections)) {
            section.remove(
                    0, entry -> variables.isSpent(entry) || (files.isPresent() && variables.onlyFillsAFlag(entry)));
            // Where no command shows which variables count, as in a file of variables alone, all do.
            boolean commanded = section.kind == Kind.SERVER
                    || commands.hasCommand(section)
                    || (hasServer && section.kind == Kind.KEYS);
            for (Section.Entry holder :
                    section.entries.stream().filter(variables::holdsFlags).toList()) {
                boolean counts = !commanded
                        && (hasServer
                                || files.map(all -> all.mayBeUsed(holder.key())).orElse(true));
                if (counts ? readNested(section, holder.key(), holder.value()) : files.isEmpty()) {
                    section.entries.replaceAll(
                            entry -> entry.equals(holder) ? new Section.Entry(entry.key(), "", entry.syntax()) : entry);
                }
            }
        }
    }

    /** Throws if an amount exceeds a limit. */
    static void require(InputLimit limit, long amount) {
        if (amount > limit.value()) {
            throw new UsageException("exceeds the limit of " + limit);
        }
    }

    /** Counts keys that are about to be added to a section. */
    void count(int more) {
        keys += more;
        require(InputLimit.CONFIGURATION_KEYS, keys);
    }

    /** Returns the syntax of the keys that a {@link #CARRIER} holds, if its name tells. */
    static Optional<Syntax> syntaxIn(String carrier) {
        if (carrier.matches("(?i)e|.*(?:env|envs|envvars|environment)")) {
            return Optional.of(Syntax.VARIABLE);
        }
        return Optional.of(Syntax.FLAG).filter(any -> carrier.matches("(?i).*(?:args?\\+?|flags)"));
    }

    /** Returns whether a key such as {@code kubelet-arg} holds the flags of another program, which must be skipped. */
    boolean carriesForeignFlags(String key) {
        return files.isPresent() && key.matches("(?!extra|" + program + ")[\\w-]+-arg\\+?");
    }

    /** Returns whether all keys matter, and not only the timeouts. */
    boolean keepsAllKeys() {
        return files.isPresent();
    }

    /** Returns the files beside the configuration, if it has been read from a file. */
    Optional<ReferencedFiles> beside() {
        return beside;
    }

    Section open(String name, Kind kind) {
        require(InputLimit.CONFIGURATION_PARTS, sections.size());
        Section section = new Section(name, kind);
        sections.add(section);
        return section;
    }

    /** Notes what starts the members, unless an enclosing part of the text has shown that. */
    void runsOn(Platform platform) {
        Section top = sections.getFirst();
        top.platform = top.platform.or(() -> Optional.of(platform));
    }

    /** Adds a key whose notation can be copied. */
    void add(Section section, String key, String value, Syntax syntax, Notation notation) {
        section.notations.put(key, notation);
        add(section, key, value, syntax);
    }

    /** Adds a key to a section, along with the flags, variables or file that its value holds. */
    void add(Section section, String key, String value, Syntax syntax) {
        String text = carriesForeignFlags(key) ? "" : value.strip();
        for (Map.Entry<Overrides, Pattern> keys : REFERENCES.entrySet()) {
            if (!text.isEmpty() && keys.getValue().matcher(key).matches()) {
                section.refer(text, keys.getKey());
            }
        }
        // Only a client of the system is told its endpoints.
        if (!text.isEmpty()
                && (DATASTORE.matcher(key).matches() || (section.kind == Kind.VALUES && key.equals("endpoints")))) {
            section.referToDatastore(text);
        }
        if (CARRIER.matcher(key).matches() && Section.PLACEHOLDER.matcher(text).lookingAt()) {
            section.refer(text, Overrides.NOTHING);
        }
        boolean holdsKeys = text.contains("\n")
                || text.matches("--?[A-Za-z].*|.* --[a-z].*|\\{\\s*\".*")
                || (CARRIER.matcher(key).matches() && text.matches("[\\w.-]+=.*"));
        boolean read = holdsKeys
                && !variables.hold(key, text, syntax)
                && readNested(section, key, text.contains("\n") ? value : text);
        addVerbatim(section, key, read ? "" : text, syntax);
    }

    /** Adds a key whose name and value say nothing about other keys. */
    void addVerbatim(Section section, String key, String value, Syntax syntax) {
        count(1);
        section.entries.add(new Section.Entry(key, value, syntax));
    }

    /** Reads the keys in a value, and returns whether that succeeded. */
    private boolean readNested(Section section, String key, String text) {
        if (nesting >= MAX_NESTING) {
            return false;
        }
        nesting++;
        try {
            int earlier = section.entries.size();
            read(text, section);
            syntaxIn(key).ifPresent(carried -> section.declare(earlier, carried));
            Notation carrier = section.notations.get(key);
            if (carrier != null && carrier.isArgument() && text.matches("[\\w.-]+=\\S*")) {
                // Such as -e KEY=VALUE, where each key needs the flag again.
                String flag = carrier.before() + key + (key.length() == 1 ? " " : "=");
                section.notations.put(text.replaceFirst("=.*", ""), Notation.assignment(flag));
            }
            return true;
        } catch (InputException prose) {
            return false; // The text stays a value, and is declined if it mentions a timeout.
        } finally {
            nesting--;
        }
    }

    /** Reads what one of several hosts has printed. It is a member even if that is nothing. */
    private void readHost(String name, String text) {
        Section host = open(name, Kind.KEYS);
        int earlier = sections.size();
        try {
            read(PastedText.skip(text, program), host);
        } catch (InputException e) {
            throw new UsageException(e.getMessage() + " in the output of " + name, e);
        }
        host.kind = sections.size() == earlier ? Kind.HOST : Kind.KEYS;
    }

    void read(String template, Section section) {
        int earlier = sections.size();
        List<String> statements = new ArrayList<>();
        String text = withoutStatements(template, statements);
        String first = text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .orElse("");
        if (first.startsWith("<")) {
            readXml(text, section);
        } else if (YamlText.canStartWith(first)) {
            documents.read(text, section);
        } else if (UnitText.isIn(text)) {
            readUnits(text, section);
        } else {
            Inventory.ofIni(text, program).ifPresentOrElse(documents::readHosts, () -> {
                if (PROPERTY.matcher(first).matches()) {
                    readProperties(text, section);
                } else {
                    commands.readScript(text.replaceAll("(?m)^[ \\t]*(?:;|//).*", ""), section);
                }
            });
        }
        if (!statements.isEmpty()) {
            Stream.concat(Stream.of(section), sections.stream().skip(earlier)).forEach(each -> {
                each.refer("the template " + statements.get(0), Overrides.NOTHING);
                each.container = DeployedContainer.UNKNOWN; // a statement may add mounts
            });
        }
    }

    /** Removes the statements of a template, which it collects, and the lines that depend on them. */
    private static String withoutStatements(String template, List<String> statements) {
        StringBuilder text = new StringBuilder();
        int depth = 0;
        for (String line : template.lines().toList()) {
            Matcher statement = STATEMENT.matcher(line);
            if (statement.matches()) {
                statements.add(line.strip());
                depth += statement.group(1).matches("if|for|range|with") ? 1 : 0;
                depth -= statement.group(1).matches("end(?:if|for)?") ? 1 : 0;
            } else if (depth <= 0) {
                text.append(line);
            } else if (TIMEOUT.matcher(line).find()) {
                throw new UsageException("is a template that may or may not have '" + line.strip() + "'");
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** Reads systemd units, each with the drop-ins that {@code systemctl cat} prints after it. */
    private void readUnits(String text, Section section) {
        runsOn(Platform.SYSTEMD);
        List<UnitText> units = UnitText.split(ShellWords.withHereDocumentsUnescaped(text), program + ".service");
        if (files.isPresent() && nesting == 0 && units.stream().noneMatch(UnitText::whole)) {
            throw new UsageException("is a drop-in, or another part of a unit without its first ExecStart=;"
                    + " pass the whole unit, or the output of systemctl cat");
        }
        units.forEach(unit -> new UnitParser(this, commands, beside, unit, open(section.name, Kind.KEYS)).read());
    }

    private void readProperties(String text, Section section) {
        PropertiesFile.load(text, (key, value) -> add(section, key, value, Syntax.KEY, Notation.assignment("")));
    }

    /** Reads the properties of a Hadoop configuration, or of a fragment of one. */
    private void readXml(String text, Section section) {
        NodeList elements;
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            factory.setAttribute("jdk.xml.maxElementDepth", InputLimit.NESTING.value());
            DocumentBuilder builder = factory.newDocumentBuilder();
            builder.setErrorHandler(new DefaultHandler()); // the default one prints to the console
            String rooted = "<root>" + text.replaceFirst("<\\?xml [^>]*>", "") + "</root>";
            elements = builder.parse(new InputSource(new StringReader(rooted))).getElementsByTagName("*");
        } catch (SAXParseException e) {
            throw new UsageException(
                    String.valueOf(e.getMessage()).contains("maxElementDepth")
                            ? "is nested beyond the limit of " + InputLimit.NESTING
                            : "is not valid XML in line " + e.getLineNumber(),
                    e);
        } catch (SAXException | IOException e) {
            throw new UsageException("is not valid XML", e);
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("every Java platform has a parser with this feature", e);
        }
        int length = elements.getLength();
        require(InputLimit.CONFIGURATION_KEYS, length);
        for (int i = 0; i < length; i++) {
            Element element = (Element) elements.item(i);
            if (element.getTagName().endsWith("include")) {
                section.refer(element.getAttribute("href"), Overrides.EVERYTHING);
            } else if (element.getTagName().equals("name")) {
                NodeList values = ((Element) element.getParentNode()).getElementsByTagName("value");
                for (int value = 0; value < values.getLength(); value++) {
                    add(
                            section,
                            element.getTextContent().strip(),
                            values.item(value).getTextContent(),
                            Syntax.KEY,
                            Notation.XML);
                }
            } else if (element.hasAttribute("name")) {
                add(section, element.getAttribute("name"), element.getAttribute("value"), Syntax.KEY);
            } else if (TIMEOUT.matcher(element.getTagName()).find()) {
                add(section, element.getTagName(), element.getTextContent(), Syntax.KEY);
            }
        }
    }
}
