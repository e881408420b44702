// Package operation judges the outcomes of operations, and names the paths that report them.
// A path says all that is needed to judge its operation, so either manager can answer it.
package operation

import (
	"fmt"
	"net/url"
	"strconv"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// The paths of outcomes.
const (
	Path            = "/api/v1/outcomes/"
	SessionsPath    = Path + "sessions"
	LaterPath       = Path + "later-starts/"
	RetriesPath     = Path + "retries/"
	RunsPath        = Path + "runs/"
	GroupsPath      = Path + "groups/"
	SwitchesPath    = Path + "switches/"
	MaintenancePath = Path + "maintenance/"
)

// The headers of a reply that has an outcome.
const (
	OutcomeHeader = "Futago-Outcome"
	URLHeader     = "Futago-Outcome-Url"
)

// Succeeded is an operation that has left nothing to wait for.
func Succeeded() futago.Progress { return futago.Progress{Outcome: futago.OutcomeSucceeded} }

func running(path string) futago.Progress {
	return futago.Progress{Outcome: futago.OutcomeRunning, OutcomeURL: path}
}

// Sessions is the start or repair of job sessions, which follow each other.
func Sessions(ids ...string) futago.Progress {
	if len(ids) == 0 {
		return Succeeded()
	}
	return running(SessionsPath + "?" + url.Values{"id": ids}.Encode())
}

// Stop is the stop of a session's job, or of the whole session if job is empty.
func Stop(session string, job futago.JobID) futago.Progress {
	query := url.Values{"id": {session}, "verb": {string(futago.JobVerbStop)}}
	if job != "" {
		query.Set("job", string(job))
	}
	return running(SessionsPath + "?" + query.Encode())
}

// Later is a unit's start at a later time, for which a temporary trigger waits.
func Later(unit futago.JobID, trigger string) futago.Progress {
	return running(LaterPath + url.PathEscape(trigger) + "?" + url.Values{"unit": {string(unit)}}.Encode())
}

// Retries is the retry of several pieces of a unit's work.
func Retries(unit futago.JobID, series string) futago.Progress {
	return running(RetriesPath + url.PathEscape(series) + "?" + url.Values{"unit": {string(unit)}}.Encode())
}

// SessionOf returns the first session whose outcome an operation has, or "".
func SessionOf(p futago.Progress) string {
	at, err := url.Parse(p.OutcomeURL)
	if err != nil || at.Path != SessionsPath {
		return ""
	}
	return at.Query().Get("id")
}

// Runs is the order of a batch of runs, or of one run.
func Runs(name string) futago.Progress { return running(RunsPath + url.PathEscape(name)) }

// Switchover is the end of a leadership term in favour of a manager.
func Switchover(term uint64, to futago.MemberID) futago.Progress {
	return running(fmt.Sprintf("%s%d?to=%s", SwitchesPath, term, to))
}

// Maintenance is the start of a host's maintenance.
func Maintenance(host futago.MemberID) futago.Progress {
	return running(MaintenancePath + url.PathEscape(string(host)))
}

// Group is the start, stop or move of a failover group.
func Group(name string, o groupdef.Order) futago.Progress {
	query := url.Values{"verb": {string(o.Verb)}, "step": {strconv.FormatUint(o.Step, 10)}}
	if o.Host != "" {
		query.Set("host", string(o.Host))
	}
	return running(GroupsPath + url.PathEscape(name) + "?" + query.Encode())
}

// Judged returns an operation with its current outcome.
func Judged(op, outcome futago.Progress) futago.Progress {
	outcome.OutcomeURL = op.OutcomeURL
	return outcome
}
