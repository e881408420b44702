package device

import (
	"cmp"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	internet = "1.3.6.1."
	maxOID   = 1000 // bytes
	// Some makers repeat one MIB below each model's sysObjectID, or beside it.
	product, family = "{product}", "{family}"
)

var (
	arcs        = lazy.MustCompile(`^\d{1,10}(\.\d{1,10})*$`)
	namedOID    = lazy.MustCompile(`^([A-Za-z][\w-]*::)?[A-Za-z][\w-]*(\.\d{1,10})*$`)
	placeholder = lazy.MustCompile(`\{([^{}]*)\}`)
)

// program is a valid profile with its expressions compiled. It is immutable.
type program struct {
	*Profile
	site     bool // it is not shipped
	tables   map[string][]*source
	patterns []string
}

type source struct {
	profile string
	key     string
	fillers map[string]expression // by placeholder of the key
	columns map[string]string     // absolute OIDs, or names
	// rows are the columns whose indexes make the rows. The others are read only if these exist.
	rows   []string
	when   expression // nil selects all
	values []computed
	state  expression // nil without a state
	labels map[string]label
	limits []limit
	// detail is for the message of a fault.
	detail []computed
	// stateColumn is the first column that state reads.
	stateColumn string
	// part is that of [State].
	part string
	// onBattery and batteryTest are the keys in labels of those conditions, or "".
	onBattery, batteryTest string
	// isEnumeration says that it is an [Enumeration], whose labels are a MIB's.
	further, summary, isEnumeration bool
}

type computed struct {
	metric string
	expression
}

type label struct {
	text    string
	outcome monitoring.Outcome
	// isNeutral says that it is no evidence of health or of a fault.
	isNeutral bool
}

type limit struct {
	expression
	below   bool
	outcome monitoring.Outcome
}

func compile(p *Profile) (*program, error) {
	if len(p.Objects) > maxEntries {
		return nil, invalidf("objects: has more than %d entries", maxEntries)
	}
	for _, oid := range p.Objects {
		if !arcs.MatchString(strings.TrimPrefix(oid, ".")) {
			return nil, invalidf("objects: %.100q is not a numeric OID", oid)
		}
	}
	if !p.Disabled && len(p.Covers()) == 0 {
		return nil, invalidf("system, cpu, memory or sensors: one is required")
	}
	out := &program{Profile: p, tables: map[string][]*source{}}
	for _, table := range Tables {
		if len(p.sources(table)) > maxSources {
			return nil, invalidf("%s: has more than %d sources", table, maxSources)
		}
		for i, s := range p.sources(table) {
			b := &builder{}
			compiled, err := b.source(table, s)
			if err != nil {
				return nil, invalidf("%s[%d].%v", table, i, err)
			}
			compiled.profile = p.Name
			out.tables[table], out.patterns = append(out.tables[table], compiled), append(out.patterns, b.patterns...)
		}
	}
	return out, nil
}

func (b *builder) source(table string, s Source) (out *source, err error) {
	if b.columns, err = absoluteColumns(s); err != nil {
		return nil, err
	}
	out = &source{key: s.Key, columns: b.columns, further: s.Further, summary: s.Summary}
	switch {
	case table != Sensors && (s.State != nil || s.Limits != nil):
		return nil, invalidf("state and limits: are only for sensors")
	case table != Sensors && (s.Further || s.Summary):
		return nil, invalidf("further and summary: are only for sensors")
	case len(s.Values) == 0 && s.State == nil:
		return nil, invalidf("values: is required")
	case s.Key == "" && (table == Sensors || table == Memory):
		return nil, invalidf("key: is required")
	}
	if out.values, err = b.metrics(table, "values", s.Values); err != nil {
		return nil, err
	}
	if err := b.state(out, s.State); err != nil {
		return nil, err
	}
	out.rows = slices.Clone(b.used)
	if len(out.rows) == 0 {
		return nil, invalidf("values: no expression uses a column")
	}
	if s.State != nil {
		if out.detail, err = b.metrics(table, "state.detail", s.State.Detail); err != nil {
			return nil, err
		}
	}
	if s.When != "" {
		out.when, err = b.parse("when", s.When)
	}
	return out, cmp.Or(err, b.limits(out, s.Limits), b.key(out))
}

func (b *builder) metrics(table, field string, texts map[string]string) (list []computed, _ error) {
	for _, metric := range slices.Sorted(maps.Keys(texts)) {
		if !slices.Contains(strings.Fields(metrics[table]), metric) {
			return nil, inputfact.Unlisted(field, metric, strings.Fields(metrics[table]))
		}
		e, err := b.parse(field+"."+metric, texts[metric])
		if err != nil {
			return nil, err
		}
		list = append(list, computed{metric, e})
	}
	return list, nil
}

func absoluteColumns(s Source) (map[string]string, error) {
	under := strings.TrimPrefix(s.Under, ".")
	switch {
	case len(s.Columns) == 0 || len(s.Columns) > maxColumns:
		return nil, invalidf("columns: must have 1 to %d entries", maxColumns)
	case under != "" && under != product && under != family && !arcs.MatchString(under) && !namedOID.MatchString(under):
		return nil, invalidf("under: %.100q is not a valid OID", under)
	}
	columns := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(s.Columns)) {
		oid := strings.TrimPrefix(s.Columns[name], ".")
		switch numeric := arcs.MatchString(oid); {
		case !token.IsIdentifier(name) || name == "index":
			return nil, invalidf("columns: %.64q is reserved, or has other characters than letters, digits and _", name)
		case len(under)+len(oid) > maxOID:
			return nil, invalidf("columns.%s: is longer than %d bytes", name, maxOID)
		case numeric && under != "" && !strings.HasPrefix(oid, internet):
			oid = under + "." + oid
		case numeric && strings.Count(oid, ".") < 3, !numeric && !namedOID.MatchString(oid):
			return nil, invalidf("columns.%s: %.100q is not a valid OID; a short one needs under", name, oid)
		}
		columns[name] = oid
	}
	return columns, nil
}

func (b *builder) state(out *source, s *State) (err error) {
	if s == nil {
		return nil
	}
	out.labels = map[string]label{}
	for _, kind := range []struct {
		labels    map[string]string
		outcome   monitoring.Outcome
		isNeutral bool
	}{
		{labels: s.OK},
		{labels: s.Warning, outcome: monitoring.Degraded},
		{labels: s.Critical, outcome: monitoring.Failed},
		{labels: s.Absent, outcome: monitoring.Down},
		{labels: s.Neutral, isNeutral: true},
	} {
		if len(kind.labels) > maxEntries {
			return invalidf("state: a list has more than %d values", maxEntries)
		}
		for v, text := range kind.labels {
			if _, twice := out.labels[strings.ToLower(v)]; twice {
				return invalidf("state: the value %.64q has two labels", v)
			}
			out.labels[strings.ToLower(v)] = label{text: cmp.Or(text, v), outcome: kind.outcome, isNeutral: kind.isNeutral}
		}
	}
	if len(s.OK) == 0 {
		return invalidf("state.ok: is required")
	}
	out.part = strings.TrimPrefix(s.Part, ".")
	if s.Part != "" && (len(s.Part) > maxOID || !arcs.MatchString(out.part)) {
		return invalidf("state.part: %.100q is not a numeric OID", s.Part)
	}
	out.onBattery = strings.ToLower(s.OnBattery)
	if s.OnBattery != "" && out.labels[out.onBattery].outcome == "" {
		return invalidf("state.on_battery: is not a value of warning or critical")
	}
	out.batteryTest = strings.ToLower(s.BatteryTest)
	if _, isOK := s.OK[s.BatteryTest]; s.BatteryTest != "" && (!isOK || s.OnBattery == "") {
		return invalidf("state.battery_test: must be a value of ok, and needs on_battery")
	}
	own := &builder{columns: b.columns}
	out.state, err = own.parse("state.of", cmp.Or(s.Of, "state"))
	b.patterns = append(b.patterns, own.patterns...)
	for _, name := range own.used {
		out.stateColumn = cmp.Or(out.stateColumn, name)
		if !slices.Contains(b.used, name) {
			b.used = append(b.used, name)
		}
	}
	return err
}

func (b *builder) limits(out *source, l *Limits) error {
	if l == nil {
		return nil
	} else if len(out.values) != 1 {
		return invalidf("limits: need exactly one entry in values")
	}
	for _, x := range []struct { // the worst first
		field, text string
		below       bool
		outcome     monitoring.Outcome
	}{
		{"critical", l.Critical, false, monitoring.Failed},
		{"low_critical", l.LowCritical, true, monitoring.Failed},
		{"warning", l.Warning, false, monitoring.Degraded},
		{"low_warning", l.LowWarning, true, monitoring.Degraded},
	} {
		e, err := b.parse("limits."+x.field, x.text)
		if err != nil {
			return err
		}
		out.limits = append(out.limits, limit{e, x.below, x.outcome})
	}
	return nil
}

func (b *builder) key(out *source) (err error) {
	if len(out.key) > maxExpression {
		return invalidf("key: is longer than %d bytes", maxExpression)
	}
	out.fillers = map[string]expression{}
	for _, m := range placeholder().FindAllStringSubmatch(out.key, -1) {
		if out.fillers[m[0]], err = b.parse("key", m[1]); err != nil {
			return err
		}
	}
	return nil
}
