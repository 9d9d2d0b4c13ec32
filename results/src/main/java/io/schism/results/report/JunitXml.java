package io.schism.results.report;

import io.schism.checkers.Verdict;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.jspecify.annotations.Nullable;

/** Writes runs as JUnit XML for CI. An invalid run is a failure; an unknown run is an error, never a pass. */
public final class JunitXml {
    private JunitXml() {}

    /**
     * One run as a test case.
     *
     * @param group the test case's class name: {@code schism.ratis}
     * @param name the test case's name: {@code register, partition+kill, seed 42}
     * @param time the run's duration
     * @param verdict the verdict, or null if the run crashed
     * @param reason the reason for the verdict
     * @param text the details, usually the console summary
     */
    public record Case(
            String group,
            String name,
            Duration time,
            @Nullable Verdict verdict,
            String reason,
            String text) {
        private boolean failed() {
            return verdict == Verdict.INVALID;
        }

        private boolean errored() {
            return verdict == null || verdict == Verdict.UNKNOWN;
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
            xml.writeAttribute(
                    "failures", count(cases.stream().filter(Case::failed).count()));
            xml.writeAttribute(
                    "errors", count(cases.stream().filter(Case::errored).count()));
            xml.writeAttribute("skipped", "0");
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
        if (testCase.failed() || testCase.errored()) {
            Verdict verdict = testCase.verdict();
            xml.writeStartElement(testCase.failed() ? "failure" : "error");
            xml.writeAttribute("type", verdict == null ? "crashed" : verdict.id());
            xml.writeAttribute("message", clean(testCase.reason()));
            xml.writeCharacters(clean(testCase.text()));
            xml.writeEndElement();
        } else {
            xml.writeStartElement("system-out");
            xml.writeCharacters(clean(testCase.text()));
            xml.writeEndElement();
        }
        xml.writeEndElement();
    }

    private static String count(long number) {
        return String.valueOf(number);
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.3f", time.toMillis() / 1000.0);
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
