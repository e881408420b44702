package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/charset"
)

// outputPath streams the output of one run.
const outputPath = runsPath + "/{name}/output"

func (a *API) outputOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "follow-run", Path: outputPath, Tags: []string{"runs"}, Summary: "Follow a run's output as it is written",
		Description: "Server-sent events, whose data is JSON: a state of the run, or a part of one of its streams, with its offset there, and its bytes as base64. " +
			"Beside a part that is not UTF-8, charset names its likeliest character set. " +
			"Output that was too fast to keep is omitted, which the offsets show. The last event has the final state, and comes after all output. " +
			"A stream that ends without one can be resumed at either manager from the offsets received so far. An idle stream sends a comment every 15 s.",
		Responses: map[string]*huma.Response{"200": {
			Description: "The stream", Content: map[string]*huma.MediaType{"text/event-stream": {Schema: &huma.Schema{Type: huma.TypeString}}},
		}},
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, rest.ReadsRun, func(ctx context.Context, in *struct {
		Name   string `path:"name" maxLength:"200"`
		Stdout uint64 `query:"stdout" doc:"Number of bytes of standard output already received."`
		Stderr uint64 `query:"stderr" doc:"Number of bytes of standard error already received."`
	},
	) (*streamOutput, error) {
		release, err := a.openStream(callerOf(ctx))
		if err != nil {
			return nil, err
		}
		return &streamOutput{Body: func(hc huma.Context) {
			defer release()
			if hc.Method() == http.MethodHead {
				hc.SetHeader("Content-Type", "text/event-stream")
				return // there is no body to follow
			}
			//nolint:contextcheck // the request's own, which is not bounded in time
			a.followRun(hc, a.sender(ctx, hc), in.Name, futago.OutputPlace{Stdout: in.Stdout, Stderr: in.Stderr})
		}}, nil
	})
}

// followRun writes the stream, or an answer that says why there is none.
func (a *API) followRun(hc huma.Context, s *sender, name string, from futago.OutputPlace) {
	ctx, cancel := context.WithCancel(hc.Context())
	news, done := make(chan futago.RunNews), make(chan error, 1)
	ended := make(chan struct{})
	defer func() {
		cancel()
		<-ended
	}()
	go func() {
		defer close(ended)
		done <- a.services(ctx).Runs.FollowRun(ctx, name, from, func(n futago.RunNews) error {
			select {
			case news <- n:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	}()
	var first futago.RunNews
	select {
	case first = <-news: // so it can be followed
	case err := <-done:
		r, w := humachi.Unwrap(hc)
		writeProblem(w, r, a.problem(ctx, err))
		return
	}
	s.run(ctx, func(ctx context.Context) ending {
		for err := s.news(first); ; {
			if end := s.failed(ctx, err); end.reason != "" {
				return end
			}
			select {
			case n := <-news:
				why := s.recheck(ctx)
				if why != "" {
					return ending{"credentials", why}
				}
				err = s.news(n)
			case err = <-done:
				if err == nil {
					return ending{"over", "the run has ended"}
				}
			case <-s.heartbeat.C:
				if why := s.recheck(ctx); why != "" {
					return ending{"credentials", why}
				}
				s.buf.WriteString(": alive\n\n")
				err = s.flush()
			case <-a.closing:
				return ending{"shutdown", "this manager is shutting down; follow the other one"}
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
	}, "run", name)
}

// runEvent is the data of one event.
type runEvent struct {
	futago.RunNews
	// Charset is the likeliest character set of a part that is not UTF-8.
	Charset string `json:"charset,omitempty"`
}

// news sends one event.
func (s *sender) news(n futago.RunNews) error {
	event := runEvent{RunNews: n}
	if n.Part != nil {
		event.Charset = charset.Guessed(charset.Uncut(n.Part.Data))
	}
	data, err := json.Marshal(event)
	if err != nil {
		return err
	}
	fmt.Fprintf(&s.buf, "data: %s\n\n", data)
	return s.flush()
}
