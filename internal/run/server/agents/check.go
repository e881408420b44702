package agents

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/futago"
)

// Bounds of what an agent may say. A host has more addresses than one would think:
// containers have interfaces, and a node of Kubernetes may have one address for each service.
const (
	maxText      = 255 // bytes of a name, a version and the like
	maxHostNames = 32
	maxAddresses = 8192
	maxNodes     = 1000 // that one agent names
	maxRun       = 200  // see futago.RunOrder
	maxPart      = 64 << 10
	maxPath      = 32 << 10

	maxCapabilities = 64
)

// Bounds and default of an agent's interval.
const (
	minInterval     = time.Second
	maxInterval     = time.Hour
	defaultInterval = 30 * time.Second
)

// text checks a line that people will see.
func text(field, s string, most int) error {
	if len(s) > most || strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return futago.Errorf(futago.CodeInvalid, "%s: must be a single line of at most %d bytes", field, most)
	}
	return nil
}

// few checks how many elements a list has.
func few(field string, n, most int) error {
	if n > most {
		return futago.Errorf(futago.CodeInvalid, "%s: there are %d, and the limit is %d", field, n, most)
	}
	return nil
}

// first returns the first error.
func first(errs ...error) error {
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return errs[i]
	}
	return nil
}

// checkPoll refuses what cannot be kept, and puts its times into their bounds.
func checkPoll(p *futago.AgentPoll) error {
	if p.Interval <= 0 {
		p.Interval = futago.Duration(defaultInterval)
	}
	p.Interval = futago.Duration(min(max(p.Interval.D(), minInterval), maxInterval))
	p.Hold = max(p.Hold, 0)
	if p.Instance == "" {
		return futago.Errorf(futago.CodeInvalid, "instance: it is missing")
	}
	err := first(text("instance", p.Instance, maxText), text("version", p.Version, maxText), text("platform", string(p.Platform), maxText),
		few("host_names", len(p.HostNames), maxHostNames), few("addresses", len(p.Addresses), maxAddresses), few("facilities", len(p.Facilities), maxNodes))
	err = first(err, few("capabilities", len(p.Capabilities), maxCapabilities))
	for _, n := range p.Capabilities {
		err = first(err, text("capabilities", n, maxText))
	}
	for _, n := range p.HostNames {
		err = first(err, text("host_names", n, maxText))
	}
	for _, n := range p.Facilities {
		err = first(err, text("facilities", string(n), maxText))
	}
	return err
}

func checkRun(run string) error {
	if run == "" {
		return futago.Errorf(futago.CodeInvalid, "run: it is missing")
	}
	return text("run", run, maxRun)
}

func checkStart(s *futago.RunStart) error {
	if s.Request == "" {
		return futago.Errorf(futago.CodeInvalid, "request: it is missing")
	}
	return first(checkRun(s.Run), text("request", s.Request, maxText), text("instance", s.Instance, maxText))
}

func checkResult(r *futago.RunResult) error {
	switch r.End {
	case futago.RunExited, futago.RunSignalled, futago.RunNotStarted, futago.RunIndeterminate:
	default:
		return futago.Errorf(futago.CodeInvalid, "end: %.40q is unknown", r.End)
	}
	if r.Request == "" { // it would count for a run that was granted to another agent
		return futago.Errorf(futago.CodeInvalid, "request: it is missing")
	}
	return first(checkRun(r.Run), text("request", r.Request, maxText))
}

func checkPart(p *futago.OutputPart) error {
	if p.Stream != futago.Stdout && p.Stream != futago.Stderr {
		return futago.Errorf(futago.CodeInvalid, "stream: %.40q is neither stdout nor stderr", p.Stream)
	}
	if p.Offset+uint64(len(p.Data)) < p.Offset {
		return futago.Errorf(futago.CodeInvalid, "offset: beyond the maximum stream length")
	}
	return first(checkRun(p.Run), few("data", len(p.Data), maxPart))
}
