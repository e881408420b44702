package trapview

import (
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// CSVHeader begins a file of events. Excel needs the byte order mark.
const CSVHeader = "\uFEFFid,time,severity,kind,nodes,source,host,count,message,sender_time,with_names\r\n"

// CSVRow returns the cells of an event. named is a trap's line with the names of its MIBs.
func CSVRow(e *futago.Event, named string) []string {
	t, source, sent := &e.Trap, "", ""
	if t.Source.IsValid() {
		source = t.Source.Addr().String()
	}
	if at := SenderTime(t); !at.IsZero() {
		sent = at.UTC().Format(time.RFC3339Nano)
	}
	return []string{
		fmt.Sprint(e.ID), e.At.UTC().Format(time.RFC3339Nano), t.Severity.String(), t.Kind.String(), textfile.Protect(strings.Trim(fmt.Sprint(e.Facilities), "[]")),
		source, textfile.Protect(t.Host), fmt.Sprint(e.Count), textfile.Protect(Line(t)), sent, textfile.Protect(named),
	}
}
