// Package eventrule turns events into alert signals. It is pure: the leader feeds it
// events and the time, and commits what it decides.
package eventrule

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// Rule raises an alert for the events that it matches.
type Rule struct {
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	Runbook     string            `json:"runbook,omitzero" doc:"What to do, or a link to it. Messages show it."`
	Disabled    bool              `json:"disabled,omitempty"`
	Set         string            `json:"set,omitzero" doc:"A rule hides events only from later rules of the same set. Rules without it form one set."`
	Order       int               `json:"order,omitempty" doc:"Rules are tried by order, then by name. In each set, the first match wins."`
	On          futago.FacilityID `json:"on,omitempty" doc:"A node or scope. Default: every sender."`
	Calendar    string            `json:"calendar,omitempty" doc:"Raises alerts only while this calendar operates."`
	Event       Match             `json:"event"`
	Clear       *Match            `json:"clear,omitempty" doc:"The event that resolves the alert of the same node and key."`
	Ignore      bool              `json:"ignore,omitempty" doc:"Raise nothing, and hide the event from later rules of the set."`
	Discard     bool              `json:"discard,omitzero" doc:"Like ignore, and do not store the event unless a rule that is not later in order matches it."`
	Priority    alert.Priority    `json:"priority,omitempty" enum:"critical,warning,unknown,info" doc:"Default: warning. info notifies without opening an alert."`
	Again       bool              `json:"again,omitzero" doc:"Notify further matches while the alert is open."`
	Key         *string           `json:"key,omitempty" nullable:"false" doc:"A template. Default: the capture named key, or a trap's ifIndex. For a trap, an empty one means the whole device."`
	Message     string            `json:"message,omitempty" doc:"A template. Default: the event's text."`
	Detail      string            `json:"detail,omitzero" doc:"A template for text below the message, such as the original line."`
	Recovery    string            `json:"recovery,omitzero" doc:"A template for the message of clear. Default: that event's text."`
	Condition   Condition         `json:"condition,omitzero" enum:"link,sensor,on-battery,restart,bgp,ospf" doc:"What a poll of the node or another rule also reports. Their alerts then share one message and one recovery."`
	Part        string            `json:"part,omitzero" doc:"A template for the port's name or index, the OID of the sensor's state, or the neighbour's addresses. Default: the key."`
	Threshold   *Threshold        `json:"threshold,omitempty"`
	Count       *Count            `json:"count,omitempty"`
	Absent      futago.Duration   `json:"absent,omitempty" doc:"Raise when no event has matched for this long."`
	Expire      futago.Duration   `json:"expire,omitempty" doc:"Resolve this long after the last match."`
}

// Match selects the events that satisfy all its fields.
type Match struct {
	Kinds    []futago.Kind `json:"kinds,omitempty" doc:"Default: all but Futago's own events."`
	Severity string        `json:"severity,omitempty" doc:"This syslog severity or worse."`
	Source   string        `json:"source,omitempty" doc:"The sender's address or network."`
	Tag      string        `json:"tag,omitempty" doc:"The syslog tag, a custom trap's key, a log monitor's name, or an internal event's topic. * and ? are wildcards."`
	Trap     string        `json:"trap,omitempty" doc:"The name or OID of an SNMP trap."`
	Pattern  Pattern       `json:"pattern,omitempty" doc:"A regular expression (RE2)."`
	Exclude  Pattern       `json:"exclude,omitempty" doc:"A regular expression that must not match."`
	Text     string        `json:"text,omitzero" doc:"A template for the only text that pattern and exclude are tried on."`
}

// Threshold derives the priority from a number in the event.
type Threshold struct {
	Value    string   `json:"value,omitempty" doc:"A template. Default: the capture named value, or a custom trap's value."`
	Warning  *float64 `json:"warning,omitempty"`
	Critical *float64 `json:"critical,omitempty"`
	Below    bool     `json:"below,omitempty" doc:"Low values are the problem."`
}

// Count raises the alert only after a number of occurrences within a sliding window.
type Count struct {
	Events uint64          `json:"events"`
	Within futago.Duration `json:"within"`
}

const (
	maxPattern = 2048 // bytes of a pattern or template
	maxPeriod  = 32 * 24 * time.Hour
)

// Rules declares event rules.
var Rules = resource.Declare(resource.Declaration[Rule]{
	Name: "rule", Plural: "rules", Class: "event rule", Write: futago.RoleOperator, Limit: 5000, Alias: resource.ClassAlert,
	Doc:     "An event rule raises and clears alerts from syslog messages, traps and log lines.",
	Example: "name: link\npriority: critical\nevent: {trap: linkDown}\nclear: {trap: linkUp}",
	Validate: func(r *Rule) error {
		_, err := compile(*r)
		return err
	},
	Faults:     (*Rule).Faults,
	Warn:       func(r *Rule) string { return strings.Join(r.Warnings(), "; ") },
	Estimate:   (*Rule).estimate,
	References: func(r *Rule) []resource.Ref { return resource.Scheduled(r.On, r.Calendar, &r.Disabled) },
	Columns:    []string{"order", "set", "on", "effect", "event"},
	Row: func(r *Rule) []string {
		m := r.Event
		event := strings.Fields(strings.Join([]string{m.Severity, m.Source, m.Tag, m.Trap, string(m.Pattern)}, " "))
		for _, k := range m.Kinds {
			event = append(event, k.String())
		}
		return []string{strconv.Itoa(r.Order), cmp.Or(r.Set, "-"), cmp.Or(string(r.On), "all"), r.effect(), strings.Join(event, " ")}
	},
})

func (r *Rule) priority() alert.Priority { return cmp.Or(r.Priority, alert.Warning) }

func (r *Rule) keyTemplate() string {
	if r.Key == nil {
		return ""
	}
	return *r.Key
}

// quietHour is the time without an event after which the next is sent again, if only a person can end the alert.
const quietHour = time.Hour

// isEndless reports whether only a person can end the rule's alerts, and it does not notify each further event.
func (r *Rule) isEndless() bool {
	return !r.ordered() && r.Count == nil && r.Expire == 0 && !r.Again && r.Priority != alert.Info
}

// mutes reports whether the rule only hides events from others.
func (r *Rule) mutes() bool { return r.Ignore || r.Discard }

func (r *Rule) effect() string {
	switch {
	case r.Disabled:
		return "disabled"
	case r.Discard:
		return "discard"
	case r.Ignore:
		return "ignore"
	case r.Threshold != nil:
		return "threshold"
	case r.Absent != 0:
		return fmt.Sprintf("%s if absent for %s", r.priority(), r.Absent.D())
	case r.Count != nil:
		return fmt.Sprintf("%s at %d in %s", r.priority(), r.Count.Events, r.Count.Within.D())
	}
	return string(r.priority())
}

func validPeriod(d futago.Duration) bool { return d.D() >= time.Second && d.D() <= maxPeriod }

func (r *Rule) validate() error {
	raising := r.Clear != nil || r.Threshold != nil || r.Count != nil || r.Expire != 0 || r.keyTemplate() != "" || r.Again || r.Detail != "" || r.Condition != ""
	if err := r.validateCondition(); err != nil {
		return err
	}
	describesAlert := raising || r.Absent != 0 || r.Priority != "" || r.Message != ""
	switch t := r.Threshold; {
	case r.priority().Rank() < 1 && r.Priority != alert.Info:
		return fmt.Errorf("priority: %q is not critical, warning, unknown or info", r.Priority)
	case r.Set != "" && !futago.FacilityID(r.Set).Valid():
		return fmt.Errorf("set: %.80q is not a valid name", r.Set)
	case r.Priority == alert.Info && (r.Clear != nil || r.Count != nil || r.Absent != 0 || r.Expire != 0):
		return errors.New("priority: info opens no alert, so it cannot be combined with clear, count, absent or expire")
	case r.Ignore && describesAlert:
		return errors.New("ignore: cannot be combined with fields that describe an alert")
	case r.Discard && describesAlert:
		return errors.New("discard: cannot be combined with fields that describe an alert")
	case r.Absent != 0 && (raising || variable.MatchString(r.Message)):
		return errors.New("absent: cannot be combined with clear, threshold, count, expire, again, detail, key or variables")
	case r.Absent != 0 && !validPeriod(r.Absent), r.Expire != 0 && !validPeriod(r.Expire):
		return errors.New("absent and expire must be between 1s and 768h")
	case r.Count != nil && (r.Count.Events < 1 || !validPeriod(r.Count.Within)):
		return errors.New("count: needs at least 1 event, within 1s to 768h")
	case r.Recovery != "" && r.Clear == nil:
		return errors.New("recovery: needs clear")
	case max(len(r.keyTemplate()), len(r.Message), len(r.Recovery), len(r.Part), len(r.Detail), len(r.Description)) > maxPattern || t != nil && len(t.Value) > maxPattern:
		return fmt.Errorf("the description and templates are limited to %d bytes each", maxPattern)
	case len(r.Runbook) > alert.MaxRunbook:
		return fmt.Errorf("runbook: is longer than %d bytes", alert.MaxRunbook)
	case t == nil:
	case r.Priority != "":
		return errors.New("priority: cannot be combined with threshold, which sets it")
	case t.Warning == nil && t.Critical == nil:
		return errors.New("threshold: needs warning or critical")
	case t.Warning != nil && t.reaches(*t.Warning, t.Critical):
		return errors.New("threshold: warning must be reached before critical; set below if low values are the problem")
	}
	return nil
}

func (t *Threshold) reaches(v float64, limit *float64) bool {
	return limit != nil && (v == *limit || (v < *limit) == t.Below)
}
