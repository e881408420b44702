package processlog

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Part is what one member's host has to say.
type Part struct {
	Member futago.MemberID `json:"member"`
	// ClockOffset is its clock minus the reporting member's, as it is now.
	ClockOffset futago.Duration `json:"clock_offset"`
	// Problem says why there are no records.
	Problem string   `json:"problem,omitempty"`
	Records []Record `json:"records"`
}

// Report is what happened on all hosts.
type Report struct {
	ReportedBy futago.MemberID `json:"reported_by,omitempty"`
	Since      time.Time       `json:"since"`
	Now        time.Time       `json:"now"`
	Parts      []Part          `json:"parts"`
}

// moment is a record on the time line.
type moment struct {
	at     time.Time // by the reporting member's clock
	member futago.MemberID
	Record
}

// WriteTimeline writes one line for each record of all members, in the order in
// which it happened: the offset between the clocks is taken out. A word at the
// top says whose part is missing. The times are in the zone of loc.
func (r Report) WriteTimeline(w io.Writer, loc *time.Location) error {
	b := bufio.NewWriter(w)
	var all []moment
	for _, p := range r.Parts {
		if p.Problem != "" {
			fmt.Fprintf(b, "# member %s is missing: %s\n", p.Member, p.Problem)
		}
		if d := p.ClockOffset.D(); d != 0 {
			fmt.Fprintf(b, "# the clock of %s is %s off; its times are corrected\n", p.Member, d.Round(100*time.Microsecond))
		}
		for _, rec := range p.Records {
			all = append(all, moment{rec.At.Add(-p.ClockOffset.D()), p.Member, rec})
		}
	}
	slices.SortStableFunc(all, func(x, y moment) int { return x.at.Compare(y.at) })
	day := ""
	for _, e := range all {
		at := e.at.In(loc)
		if d := at.Format("2006-01-02 MST"); d != day {
			day = d
			fmt.Fprintf(b, "\n%s\n", day)
		}
		fmt.Fprintf(b, "%s %s %-10s %-5s %s%s\n", at.Format("15:04:05.000"), cmp.Or(string(e.member), "-"), e.Process, e.Level, e.Message, attributes(e))
	}
	return b.Flush()
}

// attributes are a record's, on the same line.
func attributes(e moment) string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(e.Attributes)) {
		v := fmt.Sprint(e.Attributes[k])
		if k == "member" && v == string(e.member) {
			continue
		}
		if strings.ContainsAny(v, " \"=\n\t") {
			v = fmt.Sprintf("%q", v)
		}
		fmt.Fprintf(&b, " %s=%s", k, v)
	}
	return b.String()
}
