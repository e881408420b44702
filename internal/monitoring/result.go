package monitoring

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/shorten"
)

// Limits of one result.
const (
	MaxItems    = 2000
	MaxValues   = 100  // of one item
	maxName     = 200  // bytes of a key or metric name
	maxLongName = 4096 // bytes of a name that patterns see
	maxMessage  = 900
)

// Value is one measurement.
type Value struct {
	Metric string  `json:"metric"`
	Value  float64 `json:"value"`
	Unit   string  `json:"unit,omitempty" doc:"As a plugin gave it. Built-in metrics have theirs in their names."`
}

// String formats the value as metric=number.
func (v Value) String() string { return v.Metric + "=" + number(v.Value) }

func number(v float64) string {
	if a := math.Abs(v); a < 1 || a >= 1e18 {
		return strconv.FormatFloat(v, 'g', 3, 64)
	}
	return strconv.FormatFloat(math.Round(v*100)/100, 'f', -1, 64)
}

// quantity formats a number with the metric's unit, for a message.
func (v Value) quantity(n float64) string {
	scaled := func(step float64, units ...string) string {
		for ; math.Abs(n) >= step && len(units) > 1; units = units[1:] {
			n /= step
		}
		return number(n) + " " + units[0]
	}
	switch suffix := v.Metric[max(0, strings.LastIndexByte(v.Metric, '_')):]; {
	case v.Unit == "%", v.Unit == "" && suffix == "_percent":
		return number(n) + "%"
	case v.Unit != "":
		return number(n) + " " + v.Unit
	case suffix == "_bytes":
		return scaled(1024, "B", "KiB", "MiB", "GiB", "TiB")
	case suffix == "_bps":
		return scaled(1000, "bit/s", "kbit/s", "Mbit/s", "Gbit/s")
	case suffix == "_ms", suffix == "_days":
		return number(n) + " " + suffix[1:]
	}
	return number(n)
}

// ParseNumber accepts only finite numbers.
func ParseNumber(text string) (float64, bool) {
	v, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	return v, err == nil && finite(v)
}

func finite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

// Outcome is what a check itself says about an item, before thresholds apply.
type Outcome string

// The outcomes. The zero value is healthy.
const (
	Failed   Outcome = "failed"   // has the monitor's failure priority
	Degraded Outcome = "degraded" // a warning
	NoData   Outcome = "no-data"  // the check could not find out
	// Pending changes no alert: a rate needs a second sample, an agent may still reconnect, or the
	// rejected account has an alert of its own.
	Pending Outcome = "pending"
	// Absent is a count of zero. It is a failure unless the monitor says what zero means.
	Absent Outcome = "absent"
	// Down is a failure only for an item that has been seen healthy, such as a port in use.
	Down Outcome = "down"
)

// Author is the origin of an item's message, which decides whether it is translated.
type Author string

// The authors.
const (
	ByFutago Author = "futago"
	ByTarget Author = "target" // a plugin, a device or a server
)

// Item is the target of a check, or one of the things that the check discovered there.
type Item struct {
	Key     string  `json:"key,omitempty"`
	Outcome Outcome `json:"outcome,omitempty"`
	Message string  `json:"message,omitempty"`
	Values  []Value `json:"values,omitempty"`
	// Detail is the whole error that Message sums up.
	Detail string `json:"detail,omitempty"`
	// SizeBytes is the size of a disk. An older agent omits it.
	SizeBytes uint64 `json:"size_bytes,omitempty"`
	// CertificateEnd is the Unix time to which certificate_days counts. An older relay omits it.
	CertificateEnd int64 `json:"certificate_end,omitempty"`
	// CertificateLife is for how many days that certificate is valid in all. An older relay omits it.
	CertificateLife float64 `json:"certificate_life,omitempty"`
	// CertificateOf is the site or port that has presented the certificate. An older relay omits it.
	CertificateOf string `json:"certificate_of,omitempty"`
	// LongName is the name that Key abbreviates, for include and exclude. An older agent omits it.
	LongName string `json:"long_name,omitempty"`
	// Index is the ifIndex of an interface, by which traps name it. An older relay omits it.
	Index string `json:"index,omitempty"`
	// Port is what else is known of an interface. An older relay omits it.
	Port PortFacts `json:"port,omitzero"`
	// Shut lists the interfaces that an administrator has shut down. They are no items, so the first item has it.
	Shut []ShutPort `json:"shut,omitempty"`
	// Condition is the fault that the item has or is free of, if events can report it too.
	Condition alert.PartCondition `json:"condition,omitempty"`
	// AlsoFreeOf is another such fault that a healthy item rules out, as a UPS's normal output does a bypass.
	AlsoFreeOf alert.PartCondition `json:"also_free_of,omitempty"`
	// Empty says that the check ran and has no data because it found no items.
	Empty bool `json:"empty,omitempty"`
	// Incomplete lists the metrics in Values of which another value was unreadable or cut off.
	Incomplete []string `json:"incomplete,omitempty"`
	// Unread says that a sensor lacks what its device judges it by: a reading for its limits, or its state.
	Unread bool `json:"unread,omitempty"`
	// Estimated says that the values rest on an assumption, so they end no problem that was measured.
	Estimated bool `json:"estimated,omitempty"`
	// MountPoint says whether the path of a disk check is one, if the agent knows.
	MountPoint *bool `json:"mount_point,omitempty"`
	// Samples is set in the only item of a scrape or a recording rule.
	Samples *Samples `json:"samples,omitempty"`
	// ReadOnly says that a file system is mounted so.
	ReadOnly bool `json:"read_only,omitempty"`
	// Chassis has the serial numbers of a stack's members, in the only item of the SNMP table system.
	Chassis []string `json:"chassis,omitempty"`
	// Inventory is set in the only item of the SNMP table system, and of a TCP check with ssh.
	Inventory *futago.Inventory `json:"inventory,omitempty"`
	// AgentUptime is how long the SNMP agent has run. Some have a new engine ID after each start.
	AgentUptime *futago.Duration `json:"agent_uptime,omitempty"`
	// Author says who wrote Message, if that is not what the type of check implies. An older agent omits it.
	Author Author `json:"author,omitempty"`
	// Labels and Annotations are those of a series that a query on the leader has returned, for its alert.
	Labels      map[string]string `json:"-"`
	Annotations map[string]string `json:"-"`
	// Target is the exporter of a scrape that has several. Only the leader sets it.
	Target *alert.Target `json:"-"`
	// Unlisted says that the item is a source of other items, which could not be listed.
	Unlisted bool `json:"-"`
	// Responded says that a failed scrape got a response. An older relay omits it.
	Responded bool `json:"responded,omitempty"`
	// Unmeasured says that the item only keeps its alert open.
	Unmeasured bool `json:"-"`
	// Gone says of such an item that its problem is known to have ended.
	Gone bool `json:"-"`
	// Fact is what Message says, if Futago has declared it. An older agent omits it.
	Fact *futago.Fact `json:"fact,omitzero"`
	// Inapplicable says that the item is not judged, and Message why. Absent also leaves it out of the status.
	Inapplicable bool `json:"inapplicable,omitempty"`
	Absent       bool `json:"absent,omitempty"`
	// Transient says that a file system is expected to come and go.
	Transient bool `json:"transient,omitempty"`
	// Undeclared says that the host's configuration lacks a mount. An older agent omits it.
	Undeclared bool `json:"undeclared,omitempty"`
	// Paused says that a replica has failed only because its SQL thread was stopped without an error.
	Paused bool `json:"paused,omitempty"`
	// DownSince is the Unix time of the fault that has left a service without a container. An older agent omits it.
	DownSince int64 `json:"down_since,omitempty"`
	// Partial says that the result may lack items which still have a problem, as during a boot.
	Partial bool `json:"partial,omitempty"`
	// Units is set in the first item of a systemd_units check. An older agent omits it.
	Units *UnitEvidence `json:"units,omitempty"`
	// Owners are the names of a systemd unit, and of those that it belongs to.
	Owners []string `json:"owners,omitempty"`
	// Unit is set in the first item of a check that is tied to a unit. It is the one that has the service now.
	Unit string `json:"unit,omitempty"`
	// Busiest are the programs that use most of the CPUs or memory, once a threshold is reached.
	Busiest []Program `json:"busiest,omitempty"`
	// Host is set in the only item of a system check.
	Host *HostFacts `json:"host,omitempty"`
	// SignIn is set in the only item of a check that has not got a session with its service.
	SignIn SignInFailure `json:"sign_in,omitempty"`

	// lost says that resolving the item's failure accepts it.
	lost bool
	// spread says that its failure affects more than before, and so is news again.
	spread bool
	// action is the advice that ends Message, if that is about reaching the target.
	action string
}

// With returns the item with one more value.
func (i Item) With(metric string, v float64) Item {
	i.Values = append(i.Values, Value{Metric: metric, Value: v})
	return i
}

// WithCertificate returns the item with the validity of a site's or port's certificate.
func (i Item) WithCertificate(of string, issued, end time.Time) Item {
	i.CertificateLife = end.Sub(issued).Hours() / 24
	i.CertificateOf, i.CertificateEnd = of, end.Unix()
	return i.With("certificate_days", time.Until(end).Hours()/24)
}

// Result is the outcome of one check. If the whole check failed, it is one item without a key.
type Result []Item

// Failure returns the result of a probe's error: a failure, unless the probe could not run.
func Failure(err error) Result {
	if e, ok := errors.AsType[*signin.Error](err); ok && e.Alerted {
		return Result{{Outcome: Pending, Message: err.Error()}}
	} else if ok && e.Skipped {
		return Unknown(err.Error())
	}
	if code := futago.CodeOf(err); code == futago.CodeInvalid || code == futago.CodeForbidden {
		return Unknown(err.Error())
	}
	item := Item{Outcome: Failed, Message: err.Error(), Author: ByFutago}
	if e, ok := errors.AsType[*futago.Error](err); ok && e.Code == futago.CodeUnavailable {
		item.action = e.Action
	}
	return Result{item}
}

// WithoutNetworkAdvice removes a probe's advice from the failure of a check that has not left its host.
// The monitor's own advice remains.
func (r Result) WithoutNetworkAdvice() Result {
	if r.FailedWhole() && r[0].action != "" {
		r[0].Message = strings.TrimSuffix(r[0].Message, "; "+r[0].action)
	}
	return r
}

// Searched returns the result, or no data if a pattern that it depends on ran out of time.
func (r Result) Searched(s *compiled.Search) Result {
	if err := s.Err(); err != nil {
		return Unknown(err.Error())
	}
	return r
}

// Unknown returns the result of a check that has no data.
func Unknown(message string) Result {
	return Result{{Outcome: NoData, Message: message, Author: ByFutago}}
}

// WithoutSession marks a result of one item as that of a check which has not got a session with its service.
func (r Result) WithoutSession(why SignInFailure) Result {
	r[0].SignIn = why
	return r
}

// FailedWhole reports whether the check has failed before it reached any item.
func (r Result) FailedWhole() bool { return len(r) == 1 && r[0].Key == "" && r[0].Outcome == Failed }

// complete reports whether the result lists every item that exists.
func (r Result) complete() bool {
	failed := len(r) == 1 && r[0].Key == "" && r[0].Outcome != ""
	return !failed && !slices.ContainsFunc(r, func(i Item) bool { return i.Unlisted || i.Partial })
}

// Bounded enforces the limits in place, drops values that are not finite, and makes keys unique.
func (r Result) Bounded() Result {
	if len(r) > MaxItems {
		return Unknown(fmt.Sprintf("the check returned %d items; the limit is %d, so select some with include or exclude", len(r), MaxItems))
	}
	seen := map[string]int{}
	for i := range r {
		item := &r[i]
		key := alert.Subject{Key: Clip(item.Key, maxName)}.Clipped().Key
		if key != item.Key {
			key = fmt.Sprintf("%s~%016x", Clip(key, 36), hash(item.Key))
			item.LongName = item.Key
		}
		item.LongName = Clip(item.LongName, maxLongName)
		for item.Key = key; seen[item.Key] > 0; item.Key = fmt.Sprintf("%s #%d", key, seen[key]) {
			seen[key]++
		}
		seen[item.Key]++
		item.boundValues()
		item.boundHost()
		item.boundParts()
		item.Units.bound()
		item.Fact = fact.Bounded(item.Fact)
		item.Inventory = BoundedInventory(item.Inventory)
		item.Message = Clip(item.Message, maxMessage)
		item.Detail = Clip(item.Detail, maxMessage)
		item.CertificateOf = Clip(item.CertificateOf, maxName)
		item.Unit = Clip(item.Unit, maxName)
	}
	return r
}

// hashIn returns the hash in a key that [Result.Bounded] has abbreviated, or "".
func hashIn(key string) string {
	key = unnumbered(key)
	if i := len(key) - 16; i > 0 && key[i-1] == '~' {
		return key[i:]
	}
	return ""
}

// boundValues drops the values that cannot be kept, and notes which metrics that leaves incomplete.
func (i *Item) boundValues() {
	lost, kept, cut := i.Incomplete, i.Values[:0], 0
	for _, v := range i.Values {
		switch {
		case !finite(v.Value) || len(v.Metric)+len(v.Unit) > maxName:
			lost = append(lost, v.Metric)
		case len(kept) == MaxValues:
			lost, cut = append(lost, v.Metric), cut+1
		default:
			kept = append(kept, v)
		}
	}
	i.Values, i.Incomplete = kept, nil
	for _, v := range kept {
		if slices.Contains(lost, v.Metric) && !slices.Contains(i.Incomplete, v.Metric) {
			i.Incomplete = append(i.Incomplete, v.Metric)
		}
	}
	if cut > 0 {
		i.Message = strings.TrimSuffix(fmt.Sprintf("only the first %d of %d values are used; %s", MaxValues, MaxValues+cut, i.Message), "; ")
	}
}

// Distinct yields the values under names of their own: the second value of temp is "temp #2".
func (i Item) Distinct(yield func(Value) bool) {
	for n, v := range i.Values {
		count := 1
		for _, earlier := range i.Values[:n] {
			if earlier.Metric == v.Metric {
				count++
			}
		}
		if count > 1 {
			v.Metric = fmt.Sprintf("%s #%d", v.Metric, count)
		}
		if !yield(v) {
			return
		}
	}
}

// Clip returns valid UTF-8 of at most limit bytes.
func Clip(s string, limit int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	if len(s) <= limit {
		return s
	}
	return strings.Clone(shorten.To(s, limit))
}

// OneLine returns a device's text as one line of at most limit bytes.
func OneLine(s string, limit int) string {
	return strings.TrimSpace(Clip(strings.Join(strings.FieldsFunc(s, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " "), limit))
}

// Checker runs one check until its context ends. It may remember the previous call, so
// calls must not overlap.
type Checker func(context.Context) Result

// Constant returns a checker that always has no data because of an error.
func Constant(err error) Checker { return func(context.Context) Result { return Unknown(err.Error()) } }

// Run checks with a timeout. A reply that makes a protocol library panic must not take
// down first one manager and then the other, so a panic is a result too.
func (c Checker) Run(ctx context.Context, timeout time.Duration) (r Result) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer func() {
		if p := recover(); p != nil {
			r = Unknown(fmt.Sprint("the check crashed: ", p)).Bounded()
		}
	}()
	return c(ctx).Bounded()
}

// RunOnce is Run for tests and jobs: it takes a second sample if a rate needs one.
func (c Checker) RunOnce(ctx context.Context, timeout time.Duration) Result {
	r := c.Run(ctx, timeout)
	if !slices.ContainsFunc(r, func(i Item) bool { return i.Outcome == Pending }) {
		return r
	}
	select {
	case <-ctx.Done():
		return r
	case <-time.After(time.Second):
		return c.Run(ctx, timeout)
	}
}
