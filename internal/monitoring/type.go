package monitoring

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
)

// Type declares a type of check. Other code reads it, and does not ask which field of [Check] is set.
// Only Name is required: the zero value of each other field describes a plain network check.
// A Type is shared, so it must not be changed.
type Type struct {
	// Name is the JSON name of the field of [Check].
	Name string
	// Metrics are the names that thresholds may use. It is empty if the target decides them.
	Metrics []string

	// Where it runs. By default, that is the leader or a relay.

	// OnAgent says that it measures the host that it runs on, so it needs the node's own agent.
	OnAgent bool
	// OnLeader says that it needs what only the leader knows.
	OnLeader bool
	// UsesWinRM says that it signs in with the node's WinRM settings.
	UsesWinRM bool
	// OnWindowsAgent says that a Windows agent can perform it in place of WinRM.
	OnWindowsAgent bool
	// passive says that it sends no request, and judges what the leader has received.
	passive bool
	// every is the default interval, if that is not a minute.
	every time.Duration

	// How an agent runs it.

	// PartOfHost says that it finds faults of a Linux host without settings. Such a fault is no downtime,
	// and a host may lack the part. Only agents with capability.HostFaults are sent the check.
	PartOfHost bool
	// Slow says that it may wait for other programs, so it does not run together with the host's measurements.
	Slow bool
	// Stateful says that its checker remembers what a new one could not find, so a test uses the scheduled checker.
	Stateful bool
	// NamesBusiest says that it is sent its thresholds, from which it names the busiest programs.
	NamesBusiest bool
	// DecodesText says that it is sent the node's character set.
	DecodesText bool
	// HasUnit says that [Monitor.Unit] may name its service, although it is no network check.
	HasUnit bool

	// Its settings. Each function gets a check of this type.

	// refine completes a copy of the declaration where that depends on the settings.
	refine func(*Type, *Check)
	// validate names the first invalid setting.
	validate func(*Check) error
	// warning points out a valid setting that is probably a mistake.
	warning func(*Check) string
	// foreignTemplates says that {{NAME}} in its settings may be meant for another program.
	foreignTemplates bool
	// bytesPerNode is the memory for each node, besides that of the strings with the tag vars.
	bytesPerNode func(*Check) int64
	// recordAlert returns the alert that the records of a log raise, or nil.
	recordAlert func(*Check) *LogAlert

	// Its server and its secrets.

	// endpoint returns the one port that it connects to. A check with signIn needs none.
	endpoint func(*Check) *Endpoint
	// signIn describes its session with a database.
	signIn func(*Check) signIn
	// setLogin goes with signIn. It replaces the settings, which nodes share, with a copy that has a credential's login.
	setLogin func(*Check, Login)
	// basicAuth returns the login that it sends in an HTTP header, whose encoding is masked in results.
	basicAuth func(*Check) *Login
	// secretsGoTo returns the servers that receive its secrets. An empty one stands for the node.
	secretsGoTo func(*Check) []string
	// identity is how it identifies a device.
	identity IdentitySource

	// How its results are judged.

	// failure is the default priority of a failure, if that is not critical.
	failure alert.Priority
	// oneProblem says that a failure and the thresholds share an alert.
	oneProblem bool
	// optional reports whether a healthy item may lack a metric that has a threshold.
	optional func(metric string, all Thresholds) bool
	// bounded says that its Metrics in percent stay between 0 and 100.
	bounded bool
	// runsOut lists the Metrics whose low values are the problem.
	runsOut []string
	// reported lists the Metrics that the target gives, and that stay exact.
	reported []string
	// missing says what it means that a known item is absent. By default, the item was removed.
	missing missing
	// rewrite compares a result with earlier ones in a way that missing does not cover.
	rewrite func(*State, *Policy, Result) Result
	// remembers says that the next leader needs its [Memory]. An absence that must be accepted implies that.
	remembers bool
	// itemsComeAndGo says that this memory omits which items have been seen.
	itemsComeAndGo bool
	// expectsUsage says that an empty result has no data once the device has reported its usage.
	expectsUsage bool
	// summaryKey is the key of an item that stands for other items.
	summaryKey string
	// ListsPorts says that its items are the interfaces of a device, and ListsSensors that they are its other parts.
	ListsPorts, ListsSensors bool
	// ShowsRestarts says that its only item warns of a device's restart.
	ShowsRestarts bool
	// diskSource identifies how it finds file systems.
	diskSource string
	// measuresPath says that its only item is a path, which need not be a mount point.
	measuresPath bool

	// What people read. Advice is a name in package alertfact.

	// quotes says that its messages are the target's, and are not translated.
	quotes bool
	// resource is what used_percent is a share of, such as "disk" or "link". The default is Name.
	resource string
	// shows is the figure of a [NodeSummary] that it provides.
	shows figure
	// failureAdvice is for a failure, unless chooseAdvice selects by the problem.
	failureAdvice string
	chooseAdvice  func(*Monitor, Problem) string
	// thresholdAdvice is for the threshold of each metric that metricAdvice lacks.
	thresholdAdvice string
	metricAdvice    map[string]string
}

// declarations has the type of each field of [Check], by the field's index.
var declarations = make([]*Type, reflect.TypeFor[Check]().NumField())

// noType is the type of a check that has no known field, as one from a later release does.
var noType Type

// declare gives a field of [Check] its type. The result only lets a file call it outside a function.
func declare(t Type) struct{} {
	field := fieldOf(reflect.TypeFor[Check](), t.Name)
	if field.Type == nil || declarations[field.Index[0]] != nil {
		panic("monitoring: the check " + t.Name + " has no field in Check, or is declared twice")
	}
	t.resource = cmp.Or(t.resource, t.Name)
	declarations[field.Index[0]] = &t
	return struct{}{}
}

// declared returns the declaration of the first field that is set. Unlike [Check.Type], it ignores the settings.
func (c *Check) declared() *Type {
	fields := reflect.ValueOf(c).Elem()
	for i, t := range declarations {
		if !fields.Field(i).IsNil() {
			return cmp.Or(t, &noType)
		}
	}
	return &noType
}

// countTypes returns how many fields are set.
func (c *Check) countTypes() (n int) {
	for _, field := range reflect.ValueOf(c).Elem().Fields() {
		if !field.IsNil() {
			n++
		}
	}
	return n
}

// Type returns the type of a valid check. It is never nil. Code that has a [Policy] reads Policy.Kind instead.
func (c *Check) Type() *Type {
	t := c.declared()
	if t.refine == nil {
		return t
	}
	refined := *t
	t.refine(&refined, c)
	return &refined
}

// ask returns the answer of one of a type's functions, or the zero value if the type does not declare it.
func ask[T any](f func(*Check) T, c *Check) (answer T) {
	if f != nil {
		answer = f(c)
	}
	return answer
}

// everyMetric is [Type.optional] for a check of which only some items have values.
func everyMetric(string, Thresholds) bool { return true }

// onlyMetrics returns a [Type.optional] for the named metrics.
func onlyMetrics(names ...string) func(string, Thresholds) bool {
	return func(metric string, _ Thresholds) bool { return slices.Contains(names, metric) }
}

// RemembersItems reports whether a verdict depends on what earlier results had.
func (t *Type) RemembersItems() bool { return t.remembers || t.missing.standIn != nil }

// ReadsRecords reports whether the check turns the records of a log into events.
func (t *Type) ReadsRecords() bool { return t.recordAlert != nil }

// DiskSource identifies how the check finds file systems. It is empty for other checks.
func (t *Type) DiskSource() string { return t.diskSource }

// WatchesHost is [Type.PartOfHost].
func (c *Check) WatchesHost() bool { return c.declared().PartOfHost }

// UsesWinRM is [Type.UsesWinRM].
func (c *Check) UsesWinRM() bool { return c.declared().UsesWinRM }

// OnWindowsAgent is [Type.OnWindowsAgent].
func (c *Check) OnWindowsAgent() bool { return c.declared().OnWindowsAgent }

// IdentitySource returns how the check identifies a device, or "" if it does not.
func (c *Check) IdentitySource() IdentitySource { return c.Type().identity }

// IdentitySource is [Check.IdentitySource] without a look-up, because every result passes here.
func (p *Policy) IdentitySource() IdentitySource { return p.Kind.identity }

// RecordAlert returns the alert that the records of a check raise, or nil.
func (c *Check) RecordAlert() *LogAlert { return ask(c.declared().recordAlert, c) }
