package device

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/monitoring"
)

// Enumeration is a column of a MIB whose labels say whether a part has failed.
type Enumeration struct {
	OID    string     `json:"oid"`
	Name   string     `json:"name"`
	Labels mib.Labels `json:"labels"`
}

// The words of the names of such columns.
var (
	partWords = strings.Fields("fan fans blower cooling power psu ps pwr supply supplies rectifier disk disks hdd hd ssd drive drv raid " +
		"battery batt bat temperature temp thermal health")
	stateWords = strings.Fields("status state stat states condition cond health healthy fault failure fail failed alarm oper operability")
	// otherWords mark a record of the past, a setting, or the power of something that is plugged into the device.
	otherWords = strings.Fields("admin last prev previous old history hist log event trap notif notification notify threshold config cfg " +
		"row test calibration poe pse pd inline port outlet detection client peer neighbor remote onu ont cpe upgrade update download " +
		"license path rx tx laser boot policy clock source enable enabled mask on ignore")
)

// The words of labels.
var (
	failedWords = strings.Fields("failed fail fails failure failing fault faulty faulted critical bad abnormal broken defective " +
		"malfunction malfunctioning malfunctioned dead error defunct inoperable fatal unrecoverable nonrecoverable")
	degradedWords = strings.Fields("degraded degrade warning")
	healthyWords  = strings.Fields("ok okay normal good healthy optimal online running operational operable functioning working ready green pass passed")
	// runningWords are healthy for a part, and not for an alarm.
	runningWords = strings.Fields("up on active present")
	alarmWords   = strings.Fields("alarm fault failure fail failed")
	absentWords  = strings.Fields("absent removed empty missing notpresent notinstalled")
	negations    = strings.Fields("no not non without")
)

// words splits a name or label at its capitals, digits and hyphens.
func words(name string) (list []string) {
	letters := []rune(name)
	start := 0
	for i, r := range append(letters, '-') {
		isLetter := unicode.IsLetter(r)
		afterLower := i > 0 && unicode.IsLower(letters[i-1])
		beforeLower := i+1 < len(letters) && unicode.IsLower(letters[i+1])
		if isLetter && (!unicode.IsUpper(r) || !afterLower && !beforeLower) {
			continue
		}
		if i > start {
			list = append(list, strings.ToLower(string(letters[start:i])))
		}
		start = i
		if !isLetter {
			start++
		}
	}
	return list
}

func hasAny(list, of []string) bool {
	return slices.ContainsFunc(list, func(word string) bool { return slices.Contains(of, word) })
}

// meaningOf returns the outcome of a label of an object with a name. It reports false for one that says neither that the part works nor that it does not.
func meaningOf(label, name string) (_ monitoring.Outcome, isKnown bool) {
	plain, negated := words(label), []string(nil)
	joined := []string{strings.Join(plain, "")}
	if i := slices.IndexFunc(plain, func(word string) bool { return slices.Contains(negations, word) }); i >= 0 {
		plain, negated = plain[:i], plain[i+1:]
	}
	if isFault, isAnswer := answer(label, name); isAnswer {
		return map[bool]monitoring.Outcome{true: monitoring.Failed}[isFault], true
	}
	hasEnded := hasAny(plain, []string{"clear", "cleared", "recovered"})
	switch {
	case hasEnded:
		return "", true
	case hasAny(plain, failedWords) && hasAny(plain, []string{"predicted", "predictive", "minor"}):
		return monitoring.Degraded, true
	case hasAny(plain, failedWords), hasAny(joined, failedWords), hasAny(joined, []string{"notfunctioning", "notok"}):
		return monitoring.Failed, true
	case hasAny(plain, degradedWords):
		return monitoring.Degraded, true
	case hasAny(plain, absentWords), hasAny(joined, absentWords):
		return monitoring.Down, true
	case len(plain) == 0 && hasAny(negated, []string{"fault", "faults", "failure", "failed", "alarm", "error"}):
		return "", true
	}
	isRunning := hasAny(joined, runningWords) && !hasAny(words(name), alarmWords)
	return "", negated == nil && (hasAny(plain, healthyWords) || isRunning)
}

// answer reads the label of an object whose name is a question, such as fanFailed or diskIsHealthy.
func answer(label, name string) (isFault, isAnswer bool) {
	yes := slices.Contains([]string{"true", "yes", "alarm"}, strings.ToLower(label))
	no := slices.Contains([]string{"false", "no"}, strings.ToLower(label))
	asksForFault := strings.HasSuffix(name, "Failed") || strings.HasSuffix(name, "Failure") || strings.HasSuffix(name, "Fault")
	asksForHealth := strings.HasSuffix(name, "Healthy")
	return yes == asksForFault, (yes || no) && (asksForFault || asksForHealth)
}

// EnumerationOf reports whether a maker's object is a sensor: it is read-only, its name has a part
// and a word such as status, and one of its labels is a failure.
func EnumerationOf(o *mib.Object) (_ Enumeration, isSensor bool) {
	if o.NoReading || len(o.Labels) > maxEntries || enterpriseOf(o.OID) == "" {
		return Enumeration{}, false
	}
	canFail := slices.ContainsFunc(slices.Collect(maps.Values(o.Labels)), func(label string) bool {
		outcome, _ := meaningOf(label, o.Name)
		return outcome == monitoring.Failed || outcome == monitoring.Degraded
	})
	if !canFail {
		return Enumeration{}, false
	}
	name := words(o.Name)
	return Enumeration{o.OID, o.Name, o.Labels}, hasAny(name, partWords) && hasAny(name, stateWords) && !hasAny(name, otherWords)
}

// source returns what reads the column as a profile would.
func (e *Enumeration) source() *source {
	s := &source{
		profile: enumerated, key: e.Name + " {index}", columns: map[string]string{"state": e.OID}, rows: []string{"state"},
		stateColumn: "state", labels: map[string]label{}, isEnumeration: true,
		state:   func(r row) value { return r.get("state") },
		fillers: map[string]expression{"{index}": func(r row) value { return value{text: r.index} }},
	}
	for number, text := range e.Labels {
		outcome, isKnown := meaningOf(text, e.Name)
		s.labels[number] = label{text: "the device reports the state " + text, outcome: outcome, isNeutral: !isKnown}
	}
	return s
}
