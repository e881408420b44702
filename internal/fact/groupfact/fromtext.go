package groupfact

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// Below cluster version 4, the states, events and alerts of groups are only text, and so are the
// reports of earlier releases. Each function here returns the fact beside a text, or else converts
// the text. The wording is that of those releases, whatever the declarations say now.

var wording = sync.OnceValue(func() (p struct{ failure, arrival, reaction, departure, hostCaused, firstFailure, barred *regexp.Regexp }) {
	p.failure = regexp.MustCompile(`^(?:monitor (\S+) (?:has )?failed|it could not be started)`)
	p.arrival = regexp.MustCompile(`(?s)^(?:([^;:]*); )?it (starts on|resumes on|restarts on|fails over to) (\w+)(?:\. Cause: (.*))?$`)
	p.reaction = regexp.MustCompile(`(?s)^it (?:(moves to|stays on) (\w+))?.*?, (?:because|though) ((?:monitor \S+ failed|it could not be started).*)`)
	p.departure = regexp.MustCompile(`(?s)^\w+ (?:has stopped it|is confirmed to be powered off|was silent until it must have stopped it)(?:.*?\. Cause: (.*))?`)
	p.hostCaused = regexp.MustCompile(`(?s)^(host (\w+) (?:is|has) (silent|barred)?.*?)(?:; it |, and no other)`)
	p.firstFailure = regexp.MustCompile(`monitor \S+ failed|it could not be started`)
	p.barred = regexp.MustCompile(`(?s)^(.*?) barred it from running groups(?:: (.*))?$`)
	return p
})

// OfFailure returns the fact of a recorded failure.
func OfFailure(text string, f *futago.Fact) *futago.Fact {
	if f != nil {
		return f
	}
	switch match := wording().failure.FindStringSubmatch(text); {
	case match == nil:
		return fact.Output(text)
	case match[1] == "":
		return StartFailed.Recorded(text)
	default:
		return MonitorFailed.Recorded(text, match[1])
	}
}

// OfStep returns the fact of a group's last transition.
func OfStep(text string, f *futago.Fact) *futago.Fact {
	if f != nil {
		return f
	}
	if text == "it was made" { // apply writes this
		return Created.New()
	}
	if match := wording().arrival.FindStringSubmatch(text); match != nil {
		kind := map[string]*fact.Kind{"starts on": Starts, "resumes on": Resumes, "restarts on": Restarts, "fails over to": FailsOver}[match[2]]
		return kind.Recorded(text, match[3], fact.Output(match[1]), fact.Output(match[4]))
	}
	if match := wording().departure.FindStringSubmatch(text); match != nil {
		return Left.Recorded(text, nil, fact.Output(match[1]))
	}
	if match := wording().hostCaused.FindStringSubmatch(text); match != nil {
		return LeavesHost.Recorded(text, hostCause(match[1], match[2], match[3]))
	}
	if stay, found := strings.CutPrefix(text, "it stays on "); found {
		host, obstacle, _ := strings.Cut(stay, ": ")
		if !strings.Contains(host, " ") {
			return Stays.Recorded(text, host, fact.Output(obstacle))
		}
	}
	switch match := wording().reaction.FindStringSubmatch(text); {
	case match == nil || strings.HasPrefix(text, "it runs again"):
		return fact.Output(text)
	case match[1] == "moves to":
		return Moves.Recorded(text, match[2], OfFailure(match[3], nil))
	case match[1] == "stays on":
		return StaysAsItIs.Recorded(text, match[2], nil, OfFailure(match[3], nil))
	default:
		return StopsForOperator.Recorded(text, nil, OfFailure(match[3], nil))
	}
}

func hostCause(text, host, state string) *futago.Fact {
	switch state {
	case "silent":
		return Silent.Recorded(text, host)
	case "barred":
		return Barred.Recorded(text, host)
	}
	return fact.Output(text)
}

// OfBar returns the fact of why a host is barred.
func OfBar(text string, f *futago.Fact) *futago.Fact {
	if f != nil {
		return f
	}
	if match := wording().barred.FindStringSubmatch(text); match != nil && !strings.HasPrefix(text, "group ") {
		return BarOrdered.Recorded(text, match[1], match[2])
	}
	return fact.Output(text)
}

// OfUnfit returns the fact of why a host cannot take over a group.
func OfUnfit(text string, f *futago.Fact) *futago.Fact {
	if f != nil {
		return f
	}
	if monitor, result, found := strings.Cut(text, ": "); found && !strings.Contains(monitor, " ") {
		return MonitorUnfit.New(monitor, fact.Output(result))
	}
	return fact.Output(text)
}

// OfReport adds to a host's report what an earlier release says only in its texts.
func OfReport(o futago.GroupOnHost) futago.GroupOnHost {
	o.UnfitFact = OfUnfit(o.Unfit, o.UnfitFact)
	if resource, _, found := strings.Cut(o.Problem, ": "); found && o.Monitor == "" && o.Resource == "" && !strings.Contains(resource, " ") {
		o.Resource = resource
	}
	return o
}

// OfState adds the facts that a stored state lacks.
func OfState(s futago.GroupState) futago.GroupState {
	s.WhyFact = OfStep(s.Why, s.WhyFact)
	s.Failed = slices.Clone(s.Failed)
	for i, f := range s.Failed {
		s.Failed[i].WhyFact = OfFailure(f.Why, f.WhyFact)
	}
	return s
}

// OfEvent returns the [Report] or [HostReport] of an event, or nil if it is about something else.
func OfEvent(t *futago.Trap) *futago.Fact {
	if t.Own == nil || t.Own.Topic != futago.GroupTopic {
		return nil
	}
	if t.Own.Fact != nil {
		return t.Own.Fact
	}
	about, text, _ := strings.Cut(t.Message, ": ")
	if host, found := strings.CutPrefix(about, "host "); found {
		return HostReport.Recorded(t.Message, host, ofHostStep(text))
	}
	step := OfStep(text, nil)
	if monitor := FailedMonitor(OfFailure(text, nil)); monitor != "" {
		step = TargetRestarts.Recorded(text, monitor)
	}
	return Report.Recorded(t.Message, strings.TrimPrefix(about, "group "), step)
}

func ofHostStep(text string) *futago.Fact {
	_, report, found := strings.Cut(text, "): group ")
	if !found || !strings.HasPrefix(text, "it is barred ") {
		return fact.Output(text)
	}
	group, failure, _ := strings.Cut(report, ": ")
	return HostGivesUp.Recorded(text, nil, Report.New(group, OfFailure(failure, nil)))
}

// OfDownAlert returns the fact of a group-down alert. Only the first failure that its message names
// is certain to be in Futago's words, because a monitor's output follows.
func OfDownAlert(message string, f *futago.Fact) *futago.Fact {
	if f != nil {
		return f
	}
	failure := OfFailure(wording().firstFailure.FindString(message), nil)
	statement, _, _ := strings.Cut(message, ": ")
	switch {
	case strings.HasPrefix(statement, "host "):
		return Stray.Recorded(message)
	case strings.HasSuffix(statement, " waits for an operator"):
		return AwaitsOperator.Recorded(message, nil, failure)
	default:
		return NotRunning.Recorded(message, nil, failure)
	}
}

// OfStandbyAlert returns the fact of a group-standby alert.
func OfStandbyAlert(message string, f *futago.Fact) *futago.Fact {
	if f != nil {
		return f
	}
	statement, unfit, _ := strings.Cut(message, ": ")
	if words := strings.Fields(statement); len(words) > 1 && words[0] == "host" {
		return CannotTakeOver.Recorded(message, words[1], nil, OfUnfit(unfit, nil))
	}
	return fact.Output(message)
}

const processEnd = `(?:exited with status (\d+)|was killed by (\S+)|did not exit within (\S+) and was killed)`

var (
	commandFailure = lazy.MustCompile(`^the command ` + processEnd + `: (.+); check what the command tests$`)
	scriptFailure  = lazy.MustCompile(`^(?:(.+): )?its script ` + processEnd + `; see (.+) on that host$`)
)

// OfScript returns the fact of a problem of a resource or a command monitor, which hosts report only
// as text. All but Futago's own frame is carried verbatim.
func OfScript(text string) *futago.Fact {
	if match := commandFailure().FindStringSubmatch(text); match != nil {
		return CommandFailed.New(endOf(match[1], match[2], match[3]), fact.Output(match[4]))
	}
	if match := scriptFailure().FindStringSubmatch(text); match != nil {
		return ScriptFailed.New(match[1], endOf(match[2], match[3], match[4]), match[5])
	}
	return fact.Output(text)
}

func endOf(status, signal, timeout string) *futago.Fact {
	switch {
	case status != "":
		return Exited.New(status)
	case signal != "":
		return Killed.New(signal)
	}
	return Overran.New(timeout)
}
