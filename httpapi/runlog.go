package httpapi

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/text/charset"
)

const formNDJSON = "application/x-ndjson"

func (a *API) agentLogRoutes(r chi.Router) {
	agents := a.o.Services.Agents
	r.Put(runlog.AgentPath+"{run}", a.leading(a.file(func(w http.ResponseWriter, r *http.Request, who futago.Agent, run, _ string) {
		a.reply(w, r, nil, agents.PutRunLog(r.Context(), who, run, r.ContentLength, r.Body))
	})))
}

type runLogInput struct {
	Consistent
	Name   string `path:"name" maxLength:"200"`
	Format string `query:"format" enum:"text,ndjson" default:"text"`
	Stream string `query:"stream" enum:"stdout,stderr" doc:"Only this stream."`
}

func (a *API) runLogOperation(api huma.API) {
	body := &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString}}
	op := huma.Operation{
		OperationID: "get-run-log", Path: runsPath + "/{name}/log", Tags: []string{"runs"}, Summary: "Get the whole log of a run that has ended",
		Description: "Both streams in the order in which they were read: up to 16 MiB, and beyond that the start and the end. " +
			"text has the bytes as written, and a line in brackets for whatever is missing. In ndjson, each line has a part with its stream, " +
			"offset and base64 data. A first line with missing says why only the end of each stream follows.",
		Responses: map[string]*huma.Response{"200": {Description: "The log", Content: map[string]*huma.MediaType{"text/plain": body, formNDJSON: body}}},
	}
	errorsOf(&op, http.StatusNotFound, http.StatusConflict)
	read(a, api, op, rest.ReadsRun, func(ctx context.Context, in *runLogInput) (*streamOutput, error) {
		v := a.services(ctx)
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		run, err := v.Runs.Run(ctx, in.Name)
		if err != nil {
			return nil, err
		}
		if !run.State.Over() {
			return nil, futago.Errorf(futago.CodeConflict, "run %s has not ended", run.Name).WithAction("follow its output instead")
		}
		x, err := a.o.Services.Nodes.Repository(ctx)
		if err != nil {
			return nil, err
		}
		node, _ := x.Node(run.Facility)
		release, err := a.openStream(callerOf(ctx))
		if err != nil {
			return nil, err
		}
		log := shownLog{runLogInput: in, run: &run, charset: charset.OfNode(node.Variables)}
		if runlog.Needed(run.Result) {
			log.packed, log.missing = v.Agents.RunLog(ctx, &run)
		}
		return &streamOutput{Body: func(hc huma.Context) {
			defer release()
			_, w := humachi.Unwrap(hc)
			log.serve(w)
		}}, nil
	})
}

// shownLog is the reply to one request.
type shownLog struct {
	*runLogInput
	run     *futago.Run
	charset string
	packed  io.ReadCloser // nil if the result has all that is known
	missing *futago.Fact

	to    *bufio.Writer
	place futago.OutputPlace
	// midLine says that the text so far does not end with a line.
	midLine bool
}

func (l *shownLog) serve(w http.ResponseWriter) {
	w.Header().Set("Content-Type", l.contentType())
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(filePatience)) // a recorder of a test has none
	l.to = bufio.NewWriter(w)
	if err := l.write(); err != nil {
		panic(http.ErrAbortHandler) // the client must not take a part for the whole
	}
}

func (l *shownLog) contentType() string {
	if l.Format != "text" {
		return formNDJSON
	}
	name := charset.Canonical(l.charset)
	if result := l.run.Result; name == "" && result != nil {
		name = charset.Guessed(slices.Concat(charset.Kept(result.Stdout, ""), charset.Kept(result.Stderr, "")))
	}
	return "text/plain; charset=" + cmp.Or(name, charset.UTF8)
}

func (l *shownLog) write() error {
	if l.missing != nil && runlog.Cut(l.run.Result) {
		if err := l.writeMissing(l.missing); err != nil {
			return err
		}
	}
	if l.packed != nil {
		defer l.packed.Close()
		if err := runlog.Read(l.packed, l.writePart); err != nil {
			return err
		}
	}
	if l.run.Result != nil { // it has the end, also if the log lacks it
		for _, p := range l.run.Result.Kept() {
			if err := l.writePart(p); err != nil {
				return err
			}
		}
	}
	return l.to.Flush()
}

// writePart writes what is new of a part.
func (l *shownLog) writePart(p futago.OutputPart) error {
	gap := l.place.Pass(&p)
	unwanted := l.Stream != "" && l.Stream != p.Stream
	if unwanted || gap+uint64(len(p.Data)) == 0 {
		return nil
	}
	if l.Format != "text" {
		p.Run, p.Last = l.run.Name, false
		return json.NewEncoder(l.to).Encode(runlog.Line{Part: &p})
	}
	if gap > 0 {
		if err := l.writeMissing(jobfact.LogGap.New(gap, p.Stream)); err != nil {
			return err
		}
	}
	if len(p.Data) > 0 {
		l.midLine = p.Data[len(p.Data)-1] != '\n'
	}
	_, err := l.to.Write(p.Data)
	return err
}

func (l *shownLog) writeMissing(why *futago.Fact) error {
	if l.Format != "text" {
		return json.NewEncoder(l.to).Encode(runlog.Line{Missing: fact.Text(why), Fact: why})
	}
	start := ""
	if l.midLine {
		start, l.midLine = "\n", false
	}
	_, err := fmt.Fprintf(l.to, "%s[futago: %s]\n", start, fact.Text(why))
	return err
}
