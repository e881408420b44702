package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
)

// Bounds of live streams. A stream holds no queue: it reads the database from
// its cursor on, so a slow reader costs a connection and one chunk.
const (
	maxStreams      = 256
	streamPage      = 100                   // events read at once
	streamPageBytes = 8 << 20               // of the largest page that the store returns
	streamChunk     = 64 << 10              // bytes gathered before they are sent
	streamPause     = 50 * time.Millisecond // between two looks at the database
	streamHeartbeat = 15 * time.Second
	streamSlow      = 10 * time.Second // to take a page; beyond it the reader is too slow
	streamDead      = 30 * time.Second // and beyond this it is taken for gone
)

// consoleLive is the console's own stream.
const consoleLive = "/live"

// live reports whether a route answers with a stream: it bounds its work by itself.
func live(route string) bool {
	return route == streamPath || route == outputPath || route == consoleLive
}

// openStream takes one of the places for live streams; release gives it back.
func (a *API) openStream(c caller) (release func(), err error) {
	select {
	case <-a.closing:
		return nil, futago.Errorf(futago.CodeUnavailable, "this manager is shutting down").WithAction("follow the other manager")
	default:
	}
	free := a.streams.Take(c.sharing())
	if free == nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "nearly all %d live streams are open, and this caller has its share", maxStreams).
			WithAction("follow the other manager, or close unused streams")
	}
	a.metrics.streams.Inc()
	return func() {
		free()
		a.metrics.streams.Dec()
	}, nil
}

// Streams reports the use of the live streams.
func (a *API) Streams() futago.QueueStatus { return a.streams.Status(limits.StreamsQueue) }

type streamInput struct {
	EventFilter
	After       uint64 `query:"after" doc:"Cursor: start after this event. Without it and Last-Event-ID, the stream starts with the next new event."`
	LastEventID string `header:"Last-Event-ID" pattern:"^[0-9]{1,20}$" patternDescription:"an event id" doc:"Cursor that browsers send when they reconnect; it takes precedence over after."`
	// The rest is there so that the parameters of a list fit a stream.
	Before uint64 `query:"before" doc:"Ignored."`
	Order  string `query:"order" enum:"desc,asc" doc:"Ignored: a stream is always in ID order."`
	Limit  int    `query:"limit" minimum:"0" maximum:"1000" doc:"Ignored."`
}

type streamOutput struct {
	Body func(huma.Context)
}

func (a *API) streamOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "follow-events", Path: streamPath, Tags: []string{"events"}, Summary: "Follow events as they are recorded",
		Description: "Server-sent events: id is the cursor, data is one event as JSON. Each event is sent once, when it is recorded; " +
			"later receipts are not sent. An idle stream sends a comment every 15 s. " +
			"When the manager ends a stream, the last comment gives the reason; resume with Last-Event-ID or after, at either manager.",
		Responses: map[string]*huma.Response{"200": {
			Description: "The stream", Content: map[string]*huma.MediaType{"text/event-stream": {Schema: &huma.Schema{Type: huma.TypeString}}},
		}},
	}
	read(a, api, op, rest.Reads("events"), func(ctx context.Context, in *streamInput) (*streamOutput, error) {
		q, err := in.query()
		if err != nil {
			return nil, err
		}
		q.Before, q.Limit, q.Ascending = 0, streamPage, true
		release, err := a.openStream(callerOf(ctx))
		if err != nil {
			return nil, err
		}
		cursor, err := a.begin(ctx, in)
		if err != nil {
			release()
			return nil, err
		}
		return &streamOutput{Body: func(hc huma.Context) {
			defer release()
			if hc.Method() == http.MethodHead {
				hc.SetHeader("Content-Type", "text/event-stream")
				return // there is no body to follow
			}
			f := &follower{sender: a.sender(ctx, hc), q: q, cursor: cursor}
			f.run(hc.Context(), f.follow, "from", cursor) //nolint:contextcheck // the request's own, which is not bounded in time
		}}, nil
	})
}

// begin finds the cursor that a stream starts from.
func (a *API) begin(ctx context.Context, in *streamInput) (uint64, error) {
	if in.LastEventID != "" {
		n, err := strconv.ParseUint(in.LastEventID, 10, 64)
		if err != nil {
			return 0, invalid("header.Last-Event-ID", err)
		}
		return n, nil
	}
	if in.After > 0 {
		return in.After, nil
	}
	return a.newest(ctx)
}

// newest is the id of the newest event, 0 when there is none.
func (a *API) newest(ctx context.Context) (uint64, error) {
	p, err := a.o.Services.Events.Events(ctx, futago.EventQuery{Limit: 1})
	if err != nil || len(p.Events) == 0 {
		return 0, err
	}
	return p.Events[0].ID, nil
}

// follower writes the stream of events.
type follower struct {
	*sender
	q       futago.EventQuery
	cursor  uint64
	changed <-chan struct{}
}

// sender writes one stream of server-sent events.
type sender struct {
	api       *API
	w         http.ResponseWriter
	rc        *http.ResponseController
	check     func(context.Context) error // of the reader's credentials
	role      futago.Role
	heartbeat *time.Ticker
	buf       bytes.Buffer
	writing   time.Duration // spent on sending the present page
}

// ending is why a stream ended: a reason for the metrics, "" for none yet, and
// a sentence for the reader.
type ending struct{ reason, why string }

func (a *API) sender(ctx context.Context, hc huma.Context) *sender {
	_, w := humachi.Unwrap(hc)
	return &sender{api: a, w: w, rc: http.NewResponseController(w), check: callerOf(ctx).check, role: callerOf(ctx).role}
}

// run sends what follow writes until that returns why it ends.
func (s *sender) run(ctx context.Context, follow func(context.Context) ending, about ...any) {
	h := s.w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("X-Accel-Buffering", "no") // proxies that buffer would hold events back
	s.w.WriteHeader(http.StatusOK)
	s.heartbeat = time.NewTicker(streamHeartbeat)
	defer s.heartbeat.Stop()
	end := follow(ctx)
	s.api.metrics.ended.WithLabelValues(end.reason).Inc()
	if end.reason == "client" {
		return
	}
	s.api.log.Info("live stream ended", append(about, "reason", end.reason, "why", end.why)...)
	s.buf.Reset()
	fmt.Fprintf(&s.buf, ": end: %s\n\n", oneLine(end.why))
	_ = s.flush() // a reader that has gone needs no explanation
}

// follow sends events until something ends it.
func (f *follower) follow(ctx context.Context) ending {
	f.changed = f.api.o.Services.Events.Subscribe(ctx)
	// The cursor goes out first, so that a reader that is cut off before its
	// first event knows where to go on.
	fmt.Fprintf(&f.buf, "retry: 2000\nid: %d\n: following\n\n", f.cursor)
	for {
		more, err := f.page(ctx)
		if err == nil {
			err = f.flush()
		}
		if end := f.judge(ctx, err); end.reason != "" {
			return end
		}
		if end := f.wait(ctx, more); end.reason != "" {
			return end
		}
	}
}

// judge tells whether a page that was sent ends the stream.
func (f *follower) judge(ctx context.Context, err error) ending {
	end := f.failed(ctx, err)
	if end.reason == "" && f.writing > streamSlow {
		end = ending{"slow", fmt.Sprintf("the reader took %s for one page; resume from id %d", f.writing.Round(time.Second), f.cursor)}
	}
	return end
}

// failed tells whether an error, if there is one, ends a stream.
func (s *sender) failed(ctx context.Context, err error) ending {
	revoked, isRevoked := errors.AsType[revokedError](err)
	switch {
	case ctx.Err() != nil:
		return ending{"client", ""}
	case isRevoked:
		return ending{"credentials", string(revoked)}
	case errors.Is(err, errReader):
		return ending{"slow", "the client disconnected or stopped reading"}
	case err != nil:
		p := s.api.problem(ctx, err)
		return ending{"error", fmt.Sprintf("%s: %s; %s", p.Code, p.Detail, p.Action)}
	}
	return ending{}
}

// wait returns when there may be something to send: at once when more is known
// to be there, else after a change. It keeps the stream alive meanwhile.
func (f *follower) wait(ctx context.Context, more bool) ending {
	var now <-chan time.Time
	changed := f.changed
	if more {
		now = time.After(0)
	} else {
		// Commits come in tens a second; one look serves several.
		pause := time.NewTimer(streamPause)
		defer pause.Stop()
		select {
		case <-pause.C:
		case <-ctx.Done():
		}
	}
	for {
		select {
		case <-ctx.Done():
			return ending{"client", ""}
		case <-f.api.closing:
			return ending{"shutdown", "this manager is shutting down; follow the other one"}
		case <-f.heartbeat.C:
			if why := f.recheck(ctx); why != "" {
				return ending{"credentials", why}
			}
			fmt.Fprintf(&f.buf, "id: %d\n: alive\n\n", f.cursor)
			if err := f.flush(); err != nil {
				return f.judge(ctx, err)
			}
		case _, ok := <-changed:
			if !ok {
				changed = nil
				if ctx.Err() == nil {
					return ending{"shutdown", "this manager is shutting down; follow the other one"}
				}
				continue
			}
			return ending{}
		case <-now:
			return ending{}
		}
	}
}

// recheck tells why the reader's credentials are no longer good. That they
// cannot be checked now is no reason.
func (s *sender) recheck(ctx context.Context) (why string) {
	if s.check == nil {
		return ""
	}
	if err := s.check(ctx); futago.CodeOf(err) == futago.CodeUnauthorized {
		return err.Error()
	}
	return ""
}

// page puts up to one chunk of the next events into the buffer; more says that others wait.
func (f *follower) page(ctx context.Context) (more bool, err error) {
	f.writing = 0
	release, err := f.api.budget.ForStream(ctx, callerOf(ctx).sharing(), streamPageBytes)
	if err != nil {
		return false, err
	}
	defer release()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	// Whatever is there now and does not match will not match later, so the
	// next look starts after it.
	newest, err := f.api.newest(ctx)
	if err != nil || newest <= f.cursor {
		return false, err
	}
	f.q.After = f.cursor
	p, err := f.api.services(ctx).Events.Events(ctx, f.q)
	if err != nil {
		return false, err
	}
	if len(p.Events) > 0 {
		why := f.recheck(ctx)
		if why != "" {
			return false, revokedError(why)
		}
	}
	for i := range p.Events {
		if f.buf.Len() > streamChunk {
			f.q.Limit = max(i, 1) // the rest is read again
			return true, nil
		}
		e := &p.Events[i]
		data, err := json.Marshal(community.Event(f.role, *e))
		if err != nil {
			return false, fmt.Errorf("event %d: %w", e.ID, err)
		}
		fmt.Fprintf(&f.buf, "id: %d\ndata: %s\n\n", e.ID, data)
		f.cursor = e.ID
	}
	if f.buf.Len() < streamChunk/2 {
		f.q.Limit = min(2*f.q.Limit, streamPage)
	}
	if p.Next == 0 {
		f.cursor = max(f.cursor, newest)
		return false, nil
	}
	f.cursor = max(f.cursor, p.Next)
	if len(p.Events) == 0 {
		fmt.Fprintf(&f.buf, "id: %d\n: searching\n\n", f.cursor)
	}
	return true, nil
}

// revokedError says why a reader's credentials are no longer valid.
type revokedError string

func (e revokedError) Error() string { return string(e) }

// errReader is a reader that cannot be written to.
var errReader = errors.New("write to the reader")

// flush sends the buffer.
func (s *sender) flush() error {
	if s.buf.Len() == 0 {
		return nil
	}
	start := time.Now()
	_ = s.rc.SetWriteDeadline(start.Add(streamDead)) // a recorder of a test has none
	_, err := s.w.Write(s.buf.Bytes())
	s.buf.Reset()
	if err == nil {
		err = s.rc.Flush()
	}
	s.writing += time.Since(start)
	if err != nil {
		return fmt.Errorf("%w: %w", errReader, err)
	}
	// HTTP/2 resets a stream whose deadline passes, even when nothing is being
	// written; the next look may take a while.
	_ = s.rc.SetWriteDeadline(time.Time{})
	return nil
}

// oneLine keeps an explanation within its comment.
func oneLine(s string) string {
	return string(bytes.Map(func(r rune) rune {
		if r == '\n' || r == '\r' {
			return ' '
		}
		return r
	}, []byte(s)))
}
