package exposition

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Accept is the header that asks for the formats that [Parse] reads, in Prometheus's order of preference.
const Accept = "application/openmetrics-text;version=1.0.0,application/openmetrics-text;version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1"

// AcceptUTF8 also asks for names as they are, where exporters otherwise write queue_depth for queue.depth.
const AcceptUTF8 = "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8,text/plain;version=1.0.0;escaping=allow-utf-8;q=0.75," +
	"text/plain;version=0.0.4;escaping=allow-utf-8;q=0.5,*/*;q=0.1"

// Parse visits the samples of Prometheus's text format, or of OpenMetrics if the content type
// says so. It skips comments, metadata and exemplars. A sample is only valid during the call.
func Parse(text, contentType string, visit func(*Sample) error) error {
	open, ended, number := strings.HasPrefix(strings.ToLower(contentType), "application/openmetrics-text"), false, 0
	var s Sample
	for line := range strings.Lines(strings.TrimPrefix(text, "\uFEFF")) {
		number++
		line = strings.Trim(line, " \t\r\n")
		if line == "" {
			continue
		}
		ended = line == "# EOF"
		if line[0] == '#' {
			continue
		}
		err := s.parse(line, open)
		if err == nil {
			err = visit(&s)
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
	}
	if open && !ended {
		return errors.New("it does not end with # EOF, so it may be incomplete")
	}
	return nil
}

func (s *Sample) parse(line string, open bool) (err error) {
	n := nameLength(line)
	rest := skipBlanks(line[n:])
	s.Name, s.Labels = line[:n], s.Labels[:0]
	if strings.HasPrefix(rest, "{") {
		if s.Labels, rest, err = parseLabels(s.Labels, rest[1:]); err != nil {
			return err
		} else if !strings.HasPrefix(rest, "}") {
			return errors.New("a comma or a closing brace is missing")
		}
		rest = skipBlanks(rest[1:])
	} else if len(rest) == len(line)-n {
		return errors.New("it is not a metric name followed by a value")
	}
	if i, found := s.Labels.find(Name); found && s.Name != "" {
		return errors.New("it has two metric names")
	} else if found {
		s.Name = s.Labels[i].Value
		s.Labels = slices.Delete(s.Labels, i, i+1)
	}
	if open {
		rest, _, _ = strings.Cut(rest, " # ")
	}
	value, stamp := rest, ""
	if i := strings.IndexAny(rest, " \t"); i >= 0 {
		value, stamp = rest[:i], skipBlanks(rest[i:])
	}
	if s.Value, err = strconv.ParseFloat(value, 64); err != nil || strings.ContainsAny(value, "pP_") {
		return fmt.Errorf("the value of %.60q is not a number", s.Name)
	}
	return s.parseTime(stamp, open)
}

// parseTime reads seconds in OpenMetrics, and otherwise milliseconds.
func (s *Sample) parseTime(stamp string, open bool) (err error) {
	var seconds float64
	s.Time, s.Timed = 0, stamp != ""
	switch {
	case !s.Timed:
	case open:
		seconds, err = strconv.ParseFloat(stamp, 64)
		s.Time = int64(math.Round(seconds * 1000))
	default:
		s.Time, err = strconv.ParseInt(stamp, 10, 64)
	}
	if err != nil || !(math.Abs(seconds) < 1e15) {
		return fmt.Errorf("the timestamp of %.60q is not valid", s.Name)
	}
	return nil
}
