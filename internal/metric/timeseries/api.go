package timeseries

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/resource/retention"
)

const (
	// MaxFormBytes limits the body of a query.
	MaxFormBytes = 1 << 20
	maxSelectors = 20
	// languageVersion is the Prometheus release whose engine is built in.
	languageVersion = "3.16.0"
)

// Endpoint answers one route of Prometheus's HTTP API. It writes nothing if it returns an error.
type Endpoint func(s Source, w http.ResponseWriter, r *http.Request) error

// Endpoints returns the routes below /api/v1.
func Endpoints() map[string]Endpoint {
	return map[string]Endpoint{
		"/query": Source.serveInstant, "/query_range": Source.serveRange,
		"/series": Source.serveSeries, "/labels": Source.serveLabels, "/label/{name}/values": Source.serveLabels,
		"/status/buildinfo": constant(`{"application":"Futago","version":"` + languageVersion + `"}`),
		"/metadata":         constant(`{}`), "/query_exemplars": constant(`[]`),
	}
}

func constant(data string) Endpoint {
	return func(_ Source, w http.ResponseWriter, _ *http.Request) error { return Succeed(w, json.RawMessage(data)) }
}

// Serve answers a request, and reports errors in the format of Prometheus's API.
func (e Endpoint) Serve(s Source, w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, MaxFormBytes)
	if err := r.ParseForm(); err != nil {
		WriteError(w, futago.Errorf(futago.CodeInvalid, "the form is malformed or longer than %d bytes", MaxFormBytes))
		return
	}
	timeout, err := durationOf(r.Form, "timeout", maxQueryTime)
	if err == nil {
		ctx, cancel := context.WithTimeout(cpuqueue.MarkReader(r.Context(), true), min(timeout, maxQueryTime))
		defer cancel()
		err = e(s, w, r.WithContext(ctx))
	}
	if err != nil {
		WriteError(w, err)
	}
}

// WriteError reports an error in the format of Prometheus's API.
func WriteError(w http.ResponseWriter, err error) {
	status, kind := http.StatusUnprocessableEntity, "execution"
	_, timedOut := errors.AsType[promql.ErrQueryTimeout](err)
	switch code := futago.CodeOf(err); {
	case timedOut || errors.Is(err, context.DeadlineExceeded):
		status, kind = http.StatusServiceUnavailable, "timeout"
	case code == futago.CodeInvalid:
		status, kind = http.StatusBadRequest, "bad_data"
	case code == futago.CodeUnavailable || code == futago.CodeStorageFull:
		status, kind = http.StatusServiceUnavailable, "unavailable"
	case code == futago.CodeCorrupt:
		status, kind = http.StatusInternalServerError, "internal"
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]string{"status": "error", "errorType": kind, "error": err.Error()}) // the client may be gone
}

// Succeed answers in the format of Prometheus's API.
func Succeed[T any](w http.ResponseWriter, data T) error {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(struct { // the client may be gone
		Status string `json:"status"`
		Data   T      `json:"data"`
	}{"success", data})
	return nil
}

// maxSeconds keeps differences of times within a time.Duration.
const maxSeconds = 1 << 32

func timeOf(form url.Values, name string, fallback time.Time) (time.Time, error) {
	text := form.Get(name)
	switch {
	case text == "" && !fallback.IsZero():
		return fallback, nil
	case text == "-292273086-05-16T16:47:06Z": // Prometheus's own minimum and maximum
		text = "-Inf"
	case text == "292277025-08-18T07:12:54.999999999Z":
		text = "+Inf"
	}
	seconds, err := strconv.ParseFloat(text, 64)
	if t, notDate := time.Parse(time.RFC3339Nano, text); notDate == nil {
		seconds, err = float64(t.UnixMilli())/1000, nil
	}
	if err != nil || math.IsNaN(seconds) {
		return fallback, futago.Errorf(futago.CodeInvalid, "%s: %.40q is not a Unix time or an RFC 3339 time", name, text)
	}
	return time.UnixMilli(int64(math.Round(min(max(seconds, -maxSeconds), maxSeconds) * 1000))), nil
}

// evaluationTime refuses a time that timeOf has clamped, because the result would be that of another time.
func evaluationTime(form url.Values, name string, fallback time.Time) (time.Time, error) {
	t, err := timeOf(form, name, fallback)
	if err == nil && max(t.Unix(), -t.Unix()) >= maxSeconds {
		err = futago.Errorf(futago.CodeInvalid, "%s: %.40q is outside the years 1834 to 2105; a Unix time is in seconds", name, form.Get(name))
	}
	return t, err
}

func durationOf(form url.Values, name string, fallback time.Duration) (time.Duration, error) {
	text := form.Get(name)
	if text == "" && fallback != 0 {
		return fallback, nil
	}
	if seconds, err := strconv.ParseFloat(text, 64); err == nil && seconds >= 0.001 && seconds <= maxSeconds {
		return time.Duration(math.Round(seconds*1000)) * time.Millisecond, nil
	}
	if d, err := model.ParseDuration(text); err == nil && d > 0 {
		return time.Duration(d), nil
	}
	return 0, futago.Errorf(futago.CodeInvalid, "%s: %.40q is not a duration of 1ms or more", name, text)
}

// limitOf reads the parameter limit, where 0 means none.
func limitOf(form url.Values) int {
	if n, err := strconv.Atoi(form.Get("limit")); err == nil && n > 0 {
		return n
	}
	return math.MaxInt
}

func limited[S ~[]E, E any](form url.Values, list S) S { return list[:min(len(list), limitOf(form))] }

func (s Source) serveInstant(w http.ResponseWriter, r *http.Request) error {
	at, err := evaluationTime(r.Form, "time", time.Now())
	if err != nil {
		return err
	}
	return s.serveResult(w, r, at, at, 0)
}

func (s Source) serveRange(w http.ResponseWriter, r *http.Request) error {
	start, err1 := evaluationTime(r.Form, "start", time.Time{})
	end, err2 := evaluationTime(r.Form, "end", time.Time{})
	step, err3 := durationOf(r.Form, "step", 0)
	switch err := cmp.Or(err1, err2, err3); {
	case err != nil:
		return err
	case end.Before(start):
		return futago.Errorf(futago.CodeInvalid, "end is before start")
	case end.Sub(start)/step > maxSteps:
		return futago.Errorf(futago.CodeInvalid, "the range has more than %d steps; increase step", maxSteps)
	}
	return s.serveResult(w, r, start, end, step)
}

var selectsSummary = regexp.MustCompile(`[{,]\s*` + labelSummary + `\s*=`)

// gapOf says that a query reads from before its history is complete, or returns nil.
func (s Source) gapOf(ctx context.Context, query string, start time.Time) (gap *futago.Fact, _ error) {
	history := retention.Samples
	if selectsSummary.MatchString(query) {
		history = retention.Summaries
	}
	horizon, shortened, err := retention.StoredHorizons.Get(ctx, s.DB.Records, string(history))
	if shortened {
		_, reach, _ := Reads(query) // the evaluation reports an invalid query
		gap = retention.Horizons{horizon}.Gap(start.Add(-reach), history)
	}
	return gap, err
}

// serveResult answers a query, with a warning if it reads from before the history is complete.
func (s Source) serveResult(w http.ResponseWriter, r *http.Request, start, end time.Time, step time.Duration) error {
	query := r.Form.Get("query")
	gap, err := s.gapOf(r.Context(), query, start)
	if err != nil {
		return err
	}
	return s.evaluate(r.Context(), clientPool(), query, start, end, step, func(result *promql.Result, _ *offer) {
		if gap != nil {
			result.Warnings.Add(errors.New(fact.Text(gap)))
		}
		writeResult(w, r.Form, result)
	})
}

// writeResult encodes one series at a time. Write errors mean that the client is gone.
func writeResult(w http.ResponseWriter, form url.Values, result *promql.Result) {
	w.Header().Set("Content-Type", "application/json")
	out := bufio.NewWriter(w)
	enc := json.NewEncoder(out)
	_, _ = out.WriteString(`{"status":"success",`)
	if warnings, _ := result.Warnings.AsStrings(form.Get("query"), 10, 1); len(warnings) > 0 {
		_, _ = out.WriteString(`"warnings":`)
		_ = enc.Encode(warnings)
		_ = out.WriteByte(',')
	}
	_, _ = out.WriteString(`"data":{"resultType":"` + string(result.Value.Type()) + `","result":`)
	switch v := result.Value.(type) {
	case promql.Matrix:
		writeList(out, limited(form, v), appendSeriesJSON)
	case promql.Vector:
		writeList(out, limited(form, v), appendSampleJSON)
	default:
		_ = enc.Encode(v)
	}
	_, _ = out.WriteString("}}\n")
	_ = out.Flush()
}
