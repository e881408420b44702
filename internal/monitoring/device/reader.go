package device

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	sysObjectID = "1.3.6.1.2.1.1.2.0"
	sysUpTime   = "1.3.6.1.2.1.1.3.0"
	// warmUp is how long an agent may take to measure the processors. Net-SNMP needs a minute.
	warmUp = 2 * time.Minute
	// redetect is how long the sources that a device answered are the only ones read.
	redetect = time.Hour
	// firstRedetect starts the backoff to redetect. A device that boots lists its sensors late.
	firstRedetect = 2 * time.Minute
	// maxEnterprises bounds the search for the private MIBs of a device.
	maxEnterprises = 32
	// maxVariables bounds the memory of one check.
	maxVariables = 100_000
	// Sources can share their variables, so rows and items have limits of their own.
	maxRows  = 100_000
	maxItems = 10_000
)

// Reader reads one table of one device. It remembers which sources the device answers, so
// calls must not overlap.
type Reader struct {
	Table string
	// AllStates is that of [monitoring.SNMP].
	AllStates bool
	// Missing, if set, reports whether items have vanished. Their source may be one that only
	// an earlier Reader has seen, so every check then searches.
	Missing func() bool

	set      *Set
	object   string
	sources  []*source
	detected time.Time
	backoff  time.Duration // from detected to the next search
	hadItems bool          // with this set and object
	// shared has the names that several items have had. Their keys end in their indexes.
	shared map[string]bool
	uptime uptime
	// hadSerial and lostSerial say that the device has reported a serial number, and that the last check had none.
	hadSerial, lostSerial bool
	chassis               []string // as of the last search
}

// Read returns an error if the device did not answer every request.
func (r *Reader) Read(ctx context.Context, set *Set, agent snmpagent.Agent, now time.Time) (monitoring.Result, error) {
	object, err := agent.Get(sysObjectID)
	if err != nil {
		return nil, err
	}
	object = strings.TrimPrefix(object, ".")
	v := &visit{Agent: agent, set: set, table: r.Table, object: object, search: compiled.NewSearch(ctx), read: map[string]column{}}
	fresh := set != r.set || object != r.object || len(r.sources) == 0
	detect, sources := fresh || r.lostSerial || now.Sub(r.detected) >= r.backoff || r.Missing != nil && r.Missing(), r.sources
	if detect {
		if sources, err = r.search(v); err != nil {
			return nil, err
		}
	}
	answered, err := v.readAll(ctx, sources)
	if v.search.Err() != nil {
		return nil, invalidf("the patterns of a device profile took too long; simplify them")
	} else if err != nil {
		return nil, err
	}
	r.hadItems = len(v.items) > 0 || r.hadItems && set == r.set && object == r.object
	if detect {
		switch {
		case r.Table != Sensors:
			r.backoff = redetect
		case fresh:
			r.backoff = firstRedetect
		default: // a source that is silent now may return
			r.backoff = min(2*r.backoff, redetect)
			answered = slices.DeleteFunc(slices.Clone(sources), func(s *source) bool {
				return !slices.Contains(answered, s) && !slices.Contains(r.sources, s)
			})
		}
		r.set, r.object, r.sources, r.detected = set, object, answered, now
	} else if len(answered) == 0 {
		r.sources = nil
	}
	if r.Table == System {
		r.lostSerial = r.hadSerial && v.inventory.Serial == ""
		r.hadSerial = r.hadSerial || v.inventory.Serial != ""
		return r.system(v, now, detect)
	}
	if r.Table == CPU && len(v.items)+len(v.unnamed) == 0 {
		ticks, err := agent.Get(sysUpTime)
		if err != nil {
			return nil, err
		}
		if up := textValue(ticks); up.numeric && up.number > 0 && up.number/100 < warmUp.Seconds() {
			return monitoring.Result{{Outcome: monitoring.Pending, Message: "the SNMP agent has just started, and has no cpu values yet"}}, nil
		}
	}
	r.distinguish(v)
	v.deferSummaries()
	return v.result(), nil
}

// search returns the sources that may suit the device.
func (r *Reader) search(v *visit) ([]*source, error) {
	known := v.enterprises()
	for _, s := range r.sources { // in case the search was cut short
		known = append(known, s.enterprise())
	}
	sources := v.set.candidates(r.Table, v.object, known)
	if !r.AllStates {
		return slices.DeleteFunc(sources, func(s *source) bool { return s.further }), nil
	}
	enumerations, err := v.present(v.set.enumerations(known, sources))
	return append(sources, enumerations...), err
}

// deferSummaries leaves a fault to the sensor that names its part.
func (v *visit) deferSummaries() {
	rank := func(item *monitoring.Item) int {
		return slices.Index([]monitoring.Outcome{monitoring.Degraded, monitoring.Failed}, item.Outcome)
	}
	worst := -1
	for i := range v.items {
		if !slices.Contains(v.summaries, i) {
			worst = max(worst, rank(&v.items[i]))
		}
	}
	for _, i := range v.summaries {
		if item := &v.items[i]; rank(item) >= 0 && rank(item) <= worst {
			item.Outcome, item.Message = monitoring.Pending, item.Message+"; another sensor reports the fault"
		}
	}
}

// distinguish keeps an item from taking the key of another that has the same name and vanishes.
func (r *Reader) distinguish(v *visit) {
	first, shared := map[string]string{}, map[string]bool{}
	for i, item := range v.items {
		if index, seen := first[item.Key]; seen && index != v.indexes[i] || r.shared[item.Key] {
			shared[item.Key] = true
		}
		first[item.Key] = v.indexes[i]
	}
	for i := range v.items {
		if item := &v.items[i]; shared[item.Key] && v.indexes[i] != "" {
			item.Key += " (" + v.indexes[i] + ")"
		}
	}
	r.shared = shared
}

// Profiles returns the names of the profiles that the device answered.
func (r *Reader) Profiles() (names []string) {
	if r.Table == Sensors && !r.hadItems { // a source can have rows but no sensor, as the printer profile has on a server
		return nil
	}
	for _, s := range r.sources {
		names = append(names, s.profile)
	}
	return slices.Compact(names)
}

// visit is one check.
type visit struct {
	snmpagent.Agent
	set    *Set
	table  string
	object string // sysObjectID
	search *compiled.Search

	read      map[string]column // by OID
	variables int
	taken     int // rows
	items     monitoring.Result
	indexes   []string // of the items' rows
	summaries []int    // places in items
	inventory Inventory
	unnamed   []monitoring.Item // sources with an OID name that no MIB defines
}

// enterprises lists the private MIBs of the device. Many devices have their maker's
// sysObjectID and a supplier's MIB, or Net-SNMP's sysObjectID and their maker's MIB.
func (v *visit) enterprises() []string {
	found := []string{enterpriseOf(v.object)}
	for after, last := enterprises, uint64(0); len(found) <= maxEnterprises; {
		next, _ := v.After(after, 1) // an agent that fails here may still answer for its own MIB
		oid := append(next, snmpagent.Variable{})[0].OID
		number, err := strconv.ParseUint(enterpriseOf(oid), 10, 31)
		if err != nil || number <= last {
			break
		}
		found, after, last = append(found, enterpriseOf(oid)), fmt.Sprint(enterprises, ".", number+1), number
	}
	return found
}

// readAll returns the sources that gave something. Sensors only need rows, because one that is
// left out now may have a value at the next check.
func (v *visit) readAll(ctx context.Context, sources []*source) (answered []*source, _ error) {
	for _, s := range sources {
		if len(v.items) > 0 && v.table != Sensors || v.inventory.complete() {
			break
		}
		rows, err := v.rows(s)
		before, known := len(v.items), v.inventory
		for i := 0; err == nil && i < len(rows); i++ {
			v.take(s, rows[i])
			v.taken, err = v.taken+1, ctx.Err()
			if v.taken > maxRows || len(v.items) > maxItems {
				err = invalidf("the profiles give more than %d rows or %d items on this device", maxRows, maxItems)
			}
		}
		if err != nil {
			return nil, err
		}
		if len(v.items) > before || v.inventory != known || v.table == Sensors && len(rows) > 0 {
			answered = append(answered, s)
		}
	}
	return answered, nil
}

func (v *visit) take(s *source, r row) {
	switch {
	case s.when != nil && !s.when(r).holds():
	case v.table == System:
		v.inventory.fill(s, r)
	default:
		item, ok := s.item(v.table, r)
		if !ok {
			return
		}
		if s.summary {
			v.summaries = append(v.summaries, len(v.items))
		}
		v.nameCondition(&item, s, r)
		v.items, v.indexes = append(v.items, item), append(v.indexes, r.index)
	}
}

// nameCondition names the fault of an item's state for events. A UPS's output may have a condition already.
func (v *visit) nameCondition(item *monitoring.Item, s *source, r row) {
	if s.stateColumn == "" {
		return
	}
	oid, _ := v.numeric(s.stateOID()) // the column has been read
	fault := alert.SensorFault(cmp.Or(s.part, strings.TrimSuffix(oid+"."+r.index, ".")))
	if item.Condition == "" {
		item.Condition = fault
	} else if item.Outcome == "" {
		item.AlsoFreeOf = fault
	}
}

// numeric returns the OID of a column on this device.
func (v *visit) numeric(oid string) (string, error) {
	if strings.HasPrefix(oid, "{") {
		oid = strings.NewReplacer(product, v.object, family, v.object[:max(0, strings.LastIndexByte(v.object, '.'))]).Replace(oid)
	}
	return v.set.resolve(oid)
}

// rows reads a source's columns, and returns its rows in the order of their indexes.
func (v *visit) rows(s *source) (rows []row, err error) {
	columns, indexes := map[string]column{}, map[string]bool{}
	for _, name := range s.rows {
		if columns[name], err = v.column(s, name); err != nil {
			return nil, err
		}
		for index := range columns[name] {
			indexes[index] = true
		}
	}
	if len(indexes) == 0 {
		return nil, nil
	} else if len(indexes) > 1 {
		delete(indexes, "") // a single variable only accompanies the rows
	}
	labels := map[string]mib.Labels{}
	for name, oid := range s.columns {
		labels[name] = v.set.labels[oid]
		if columns[name], err = v.column(s, name); err != nil {
			return nil, err
		}
	}
	for _, index := range slices.SortedFunc(maps.Keys(indexes), CompareOIDs) {
		rows = append(rows, row{columns, index, v.search, labels})
	}
	return rows, nil
}

// column reads an OID once for each check. As snmpwalk does, it takes one with nothing below
// it for a single variable.
func (v *visit) column(s *source, name string) (c column, err error) {
	oid := s.columns[name]
	if c, read := v.read[oid]; read {
		return c, nil
	}
	numeric, err := v.numeric(oid)
	if err == nil && !arcs.MatchString(numeric) { // the device has no sysObjectID
		return nil, nil
	}
	if err != nil {
		v.unnamed = append(v.unnamed, monitoring.Item{Key: "profile " + s.profile, Outcome: monitoring.NoData, Message: err.Error()})
		v.read[oid] = nil
		return nil, nil //nolint:nilerr // the result reports it, and the other profiles continue
	}
	if !strings.HasSuffix(numeric, ".0") {
		c, err = v.Walk(numeric)
	}
	if len(c) == 0 && err == nil {
		var text string
		text, err = v.Get(numeric)
		if text != "" {
			c = column{"": text}
		}
	}
	v.read[oid], v.variables = c, v.variables+len(c)
	if err == nil && v.variables > maxVariables {
		err = invalidf("the profiles read more than %d variables from this device", maxVariables)
	}
	return c, err
}

func (v *visit) result() monitoring.Result {
	switch {
	case len(v.items) == 0 && len(v.unnamed) > 0:
		return monitoring.Unknown(v.unnamed[0].Key + ": " + v.unnamed[0].Message)
	case len(v.items) == 0:
		return v.items.OrUnknown(fmt.Sprintf("no device profile finds %s values on this device (sysObjectID %s); see futago profile", v.table, cmp.Or(v.object, "missing")))
	case v.table == CPU:
		sum := 0.0
		for _, item := range v.items {
			sum += item.Values[0].Value
		}
		return monitoring.Result{monitoring.Item{}.With("used_percent", sum/float64(len(v.items)))}
	}
	return append(v.items, slices.CompactFunc(v.unnamed, func(a, b monitoring.Item) bool { return a.Key == b.Key })...)
}

// CompareOIDs orders numeric OIDs as an agent does.
func CompareOIDs(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "."), strings.Split(b, "."), func(x, y string) int {
		return cmp.Or(len(x)-len(y), strings.Compare(x, y))
	})
}
