package io.schism.results.spi.report;

import io.schism.base.spi.text.Texts;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** Writes test cases as JUnit XML for CI servers. */
public final class JunitXml {
    /** UTC without a zone, as in the schema of Ant's JUnit task. */
    private static final DateTimeFormatter TIMESTAMP =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private JunitXml() {}

    /** The outcome of a test case. */
    public enum CaseStatus {
        PASSED,
        FAILURE,
        ERROR,
        SKIPPED
    }

    /**
     * A test case. CI servers track a case by its group and name, so neither should change between executions.
     *
     * @param group the class name, such as {@code schism.ratis}
     * @param reason the reason for any outcome other than passed
     * @param text the details
     * @param reports the relative paths of the pages that show the outcome
     */
    public record Case(
            String group,
            String name,
            Instant started,
            Duration time,
            CaseStatus outcome,
            String reason,
            String text,
            List<String> reports) {
        public Case {
            reports = List.copyOf(reports);
        }
    }

    /** Returns the XML document. */
    public static String of(String suite, List<Case> cases) {
        StringWriter text = new StringWriter();
        try {
            XMLStreamWriter xml = XMLOutputFactory.newFactory().createXMLStreamWriter(text);
            xml.writeStartDocument("UTF-8", "1.0");
            xml.writeCharacters("\n");
            xml.writeStartElement("testsuite");
            xml.writeAttribute("name", clean(suite));
            xml.writeAttribute("tests", String.valueOf(cases.size()));
            xml.writeAttribute("failures", count(cases, CaseStatus.FAILURE));
            xml.writeAttribute("errors", count(cases, CaseStatus.ERROR));
            xml.writeAttribute("skipped", count(cases, CaseStatus.SKIPPED));
            xml.writeAttribute(
                    "timestamp",
                    TIMESTAMP.format(cases.stream()
                            .map(Case::started)
                            .min(Comparator.naturalOrder())
                            .orElse(Instant.EPOCH)));
            xml.writeAttribute("time", seconds(cases.stream().map(Case::time).reduce(Duration.ZERO, Duration::plus)));
            for (Case testCase : cases) {
                write(xml, testCase);
            }
            xml.writeCharacters("\n");
            xml.writeEndElement();
            xml.writeEndDocument();
            xml.close();
        } catch (XMLStreamException e) {
            throw new IllegalStateException("cannot write JUnit XML to a string", e);
        }
        return text + "\n";
    }

    private static void write(XMLStreamWriter xml, Case testCase) throws XMLStreamException {
        xml.writeCharacters("\n  ");
        xml.writeStartElement("testcase");
        xml.writeAttribute("classname", clean(testCase.group()));
        xml.writeAttribute("name", clean(testCase.name()));
        xml.writeAttribute("time", seconds(testCase.time()));
        xml.writeAttribute("timestamp", TIMESTAMP.format(testCase.started()));
        if (!testCase.reports().isEmpty()) {
            xml.writeStartElement("properties");
            for (String report : testCase.reports()) {
                xml.writeEmptyElement("property");
                xml.writeAttribute("name", "attachment");
                xml.writeAttribute("value", clean(report));
            }
            xml.writeEndElement();
        }
        boolean failed = testCase.outcome() == CaseStatus.FAILURE || testCase.outcome() == CaseStatus.ERROR;
        if (testCase.outcome() != CaseStatus.PASSED) {
            xml.writeStartElement(testCase.outcome().name().toLowerCase(Locale.ROOT));
            xml.writeAttribute("message", Texts.oneLine(testCase.reason()));
            xml.writeCharacters(failed ? lines(testCase.text()) : "");
            xml.writeEndElement();
        }
        if (!failed) {
            xml.writeStartElement("system-out");
            xml.writeCharacters(lines(testCase.text()));
            xml.writeEndElement();
        }
        xml.writeEndElement();
    }

    private static String count(List<Case> cases, CaseStatus outcome) {
        return String.valueOf(
                cases.stream().filter(testCase -> testCase.outcome() == outcome).count());
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.3f", time.toMillis() / 1000.0);
    }

    private static String lines(String text) {
        return clean(Stream.of(text.split("\n", -1)).map(Texts::abridge).collect(Collectors.joining("\n")));
    }

    /**
     * Replaces characters that XML 1.0 forbids even when escaped (section 2.2). The system under test may return them.
     */
    private static String clean(String text) {
        StringBuilder clean = new StringBuilder(text.length());
        text.codePoints()
                .map(c -> c == '\t'
                                || c == '\n'
                                || c == '\r'
                                || (c >= 0x20 && c <= 0xD7FF)
                                || (c >= 0xE000 && c <= 0xFFFD)
                                || c >= 0x10000
                        ? c
                        : 0xFFFD)
                .forEach(clean::appendCodePoint);
        return clean.toString();
    }
}
