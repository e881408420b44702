package winrm

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

const (
	eventPage = 200
	// Audit records have level 0, and a keyword for their outcome.
	keywordAuditFailure = 0x10000000000000
	levelWarning        = 3
)

// errForwarded refuses a collector's log, in which a bookmark would repeat and skip records.
var errForwarded = errors.New("forwarded events cannot be followed, because they keep the record numbers of their sources")

// Bookmark is the last record read from an event log. Its time reveals a reused number.
type Bookmark struct {
	Record uint64 `json:"record"`
	Time   string `json:"time"`
}

// Event is a record of an event log.
type Event struct {
	Bookmark
	ID, Level       int
	Source, Message string
}

// EventLogs reads a host's event logs. It runs a line of wevtutil there, and returns the raw output.
type EventLogs func(ctx context.Context, line string) ([]byte, error)

// EventLogs returns those of the shell's host.
func (s Shell) EventLogs() EventLogs {
	return func(ctx context.Context, line string) ([]byte, error) { return s.Output(ctx, line, nil) }
}

// LastEvent returns the end of an event log.
func (s EventLogs) LastEvent(ctx context.Context, log string) (Bookmark, error) {
	events, err := s.events(ctx, log, "/c:1 /rd:true")
	return append(events, Event{})[0].Bookmark, err
}

// EventsAfter returns the next page of records. If the bookmark's record is gone, the log was
// cleared or overwritten: the page then starts at the oldest record, and gap is true.
func (s EventLogs) EventsAfter(ctx context.Context, log string, b Bookmark) (events []Event, gap bool, err error) {
	for count := eventPage; ; count /= 2 {
		events, err = s.events(ctx, log, fmt.Sprintf(`/c:%d "/q:*[System[EventRecordID>=%d]]"`, count, b.Record))
		if !errors.Is(err, ErrTooMuchOutput) || count < 4 {
			break
		}
	}
	switch {
	case err != nil || b.Record == 0:
		return events, false, err
	case len(events) > 0 && events[0].Bookmark == b:
		return events[1:], false, nil
	}
	events, _, err = s.EventsAfter(ctx, log, Bookmark{})
	return events, true, err
}

// events uses wevtutil, because WMI offers only the classic logs and no order.
func (s EventLogs) events(ctx context.Context, log, options string) (events []Event, _ error) {
	if strings.ContainsAny(log, "\"%!\\\r\n") {
		return nil, fmt.Errorf("%q is not a valid event log name", log)
	}
	if strings.EqualFold(log, "ForwardedEvents") {
		return nil, errForwarded
	}
	out, err := s(ctx, `wevtutil qe "`+log+`" /f:RenderedXml /uni:true `+options)
	if err != nil {
		return nil, fmt.Errorf("cannot read event log %s: %w", log, err)
	}
	root, err := parse(fromUTF16(out))
	if err != nil {
		return nil, badReply("the event log is not valid XML: %v", err)
	}
	for _, record := range root.all() {
		system := record.find("System")
		var data []string // shown if the source has no message file
		for _, p := range flatten(cmp.Or(record.find("EventData"), record.find("UserData")), "") {
			data = append(data, p.Value)
		}
		e := Event{
			Source: system.find("Provider").attribute("Name"), Message: cmp.Or(record.find("RenderingInfo", "Message").value(), strings.Join(data, "; ")),
			Time: fmt.Sprintf("%.40s", system.find("TimeCreated").attribute("SystemTime")),
		}
		e.ID, _ = strconv.Atoi(system.find("EventID").value())
		e.Level, _ = strconv.Atoi(system.find("Level").value())
		keywords, _ := strconv.ParseUint(system.find("Keywords").value(), 0, 64)
		if e.Level == 0 && keywords&keywordAuditFailure != 0 {
			e.Level = levelWarning
		}
		if e.Record, err = strconv.ParseUint(system.find("EventRecordID").value(), 10, 64); err != nil || len(events) == eventPage {
			return nil, badReply("the event log has a record without a number, or more records than requested")
		}
		events = append(events, e)
	}
	return events, nil
}

// fromUTF16 converts text that starts like UTF-16, and returns any other unchanged.
func fromUTF16(text []byte) []byte {
	if rest, marked := bytes.CutPrefix(text, []byte("\xff\xfe")); marked || len(text) > 1 && text[1] == 0 {
		text, _ = utf16LE.NewDecoder().Bytes(rest) // replaces what is invalid
	}
	return text
}
