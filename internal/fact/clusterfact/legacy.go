package clusterfact

import (
	"regexp"
	"strings"
	"sync"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// legacyPhrases are how releases up to cluster version 3 word what this one decides on. The first
// match counts. Each names the kind's leading values, and is anchored so that no quoted text can match.
var legacyPhrases = []struct {
	kind    *fact.Kind
	pattern string
}{
	{NotJoined, `manager (\S+) has not joined yet`},
	{ManagerSilent, `manager (\S+) does not answer:`},
	{InMaintenance, `manager (\S+) is in maintenance `},
	{Behind, `(?:manager|the third member) (\S+) is (\d+) entries behind`},
	{OldCopy, `(?:manager|the third member) (\S+) runs on an old copy of its data directory`},
	{Unreachable, `(?:manager|the third member) (\S+) cannot be reached at its published address`},
	{Rejoining, `only manager (\S+) has the latest data until`},
	{WitnessSilent, `the third vote does not answer:`},
	{VoteBlocked, `the third vote does not answer manager (\S+),`},
	{ControllerBlocked, `the controller of host (\S+) cannot reach`},
	{FloatingDiffers, `floating address (\S+) is down whenever manager (\S+) leads`},
	{CheckFails, `check (\S+) fails on the host of`},
	{Fencing, `(?:.*; )?host (\S+) does not answer and is being fenced`},
	{FencingFails, `(?:.*; )?host (\S+) does not answer and cannot be fenced`},
	{FenceUnchecked, `(?:.*; )?fence device (\S+) of host (\S+) has not been checked yet`},
	{FenceFailing, `fence device (\S+) of host (\S+) is failing`},
	{FenceMissing, `host (\S+) has no fence device`},
	{FenceUntested, `(\S+) has not passed a drill`},
	{TwoHistories, `(?:[^:]*: )*the leader contradicts entry (\d+)`},
	{Starting, `this member is starting`},
	{PollFirst, `this manager does not know yet which nodes the agent serves`},
	{PollFirst, `this manager does not know the agent's nodes yet`},
}

var legacyPatterns = sync.OnceValue(func() (list []*regexp.Regexp) {
	for _, phrase := range legacyPhrases {
		list = append(list, regexp.MustCompile("^"+phrase.pattern))
	}
	return list
})

// fromText converts a text that an earlier release has sent without a fact.
func fromText(text string) *futago.Fact {
	if text == "" {
		return nil
	}
	for i, pattern := range legacyPatterns() {
		match := pattern.FindStringSubmatch(text)
		if match == nil {
			continue
		}
		var values []any
		for _, value := range match[1:] {
			values = append(values, value)
		}
		return legacyPhrases[i].kind.Recorded(text, values...)
	}
	return fact.Sentence(text)
}

// OfProblem returns the fact of a problem document, and recognises the refusals that earlier
// releases send without one. It returns nil for other errors without a fact.
func OfProblem(code futago.Code, detail string, f *futago.Fact) *futago.Fact {
	if f != nil || code != futago.CodeUnavailable {
		return f
	}
	return fact.Find(fromText(detail), Starting, PollFirst)
}

// WithoutAdvice returns the statement of an error. An earlier release sends the advice after a semicolon.
func WithoutAdvice(text string, f *futago.Fact) string {
	switch {
	case !fact.Known(f):
		statement, _, _ := strings.Cut(text, "; ")
		return statement
	case fact.Is(f, Corrupt, fact.Failure):
		return WithoutAdvice(text, f.Cause)
	default:
		return fact.Statement(f)
	}
}
