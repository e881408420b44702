package monitorapi

import (
	"cmp"
	"context"
	"errors"
	"io"
	"mime"
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/promalert"
)

// The names of the receiving routes in errors and admission.
const (
	RemoteWriteRoute = "remote-write"
	PostAlertsRoute  = "post-alerts"
)

const maxPostedBytes = 4 << 20

// receiver takes samples and alerts from other systems.
type receiver struct{ rest.Server }

// mount adds remote write and Alertmanager's API, which are not part of the OpenAPI document.
func (a receiver) mount(r chi.Router) {
	write := a.receive(RemoteWriteRoute, timeseries.MaxWriteBytes, http.StatusNoContent, func(ctx context.Context, to promalert.Receiver, body []byte) error {
		w, err := timeseries.DecodeWrite(body)
		if err == nil && len(w.Series) > 0 {
			err = to.Write(ctx, a.Caller(ctx).Name, w.Series)
		}
		return cmp.Or(err, w.Refused)
	})
	r.With(a.onlyWriteVersion1).Post("/prometheus/api/v1/write", write)
	r.Post("/api/v2/alerts", a.receive(PostAlertsRoute, maxPostedBytes, http.StatusOK, func(ctx context.Context, to promalert.Receiver, body []byte) error {
		valid, refused := promalert.ParsePosted(body)
		return cmp.Or(to.Post(ctx, a.Caller(ctx).Name, valid), refused)
	}))
}

// onlyWriteVersion1 answers other messages and encodings with 415, as remote write 2.0 specifies.
func (a receiver) onlyWriteVersion1(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const protobuf, message = "application/x-protobuf", "prometheus.WriteRequest"
		kind, params, _ := mime.ParseMediaType(cmp.Or(r.Header.Get("Content-Type"), protobuf)) // a malformed one is empty
		if kind == protobuf && cmp.Or(params["proto"], message) == message && cmp.Or(r.Header.Get("Content-Encoding"), "snappy") == "snappy" {
			next.ServeHTTP(w, r)
			return
		}
		a.SkipAudit(r.Context())
		refusal := &futago.Error{Code: futago.CodeInvalid, Message: "only remote write 1.0 is supported", Action: "send " + message + " as " + protobuf + " with the encoding snappy"}
		a.Refuse(r.Context(), w, r, refusal, http.StatusUnsupportedMediaType)
	})
}

// receive answers a sender once its data is committed.
func (a receiver) receive(route string, limit int64, success int, store func(context.Context, promalert.Receiver, []byte) error) http.HandlerFunc {
	return a.Guard(route, rest.Writes("prometheus"), func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), rest.Timeout)
		defer cancel()
		standby, err := a.Relay(ctx, w, r)
		if !standby {
			err = a.admitBody(ctx, w, r, route, limit, store)
		}
		code := futago.CodeOf(err)
		if code == futago.CodeNotLeader || code == futago.CodeIncompatible { // senders retry only after 5xx
			err = futago.Errorf(futago.CodeUnavailable, "the data cannot be stored now: %v", err).WithAction("retry")
		}
		if err != nil {
			a.Refuse(ctx, w, r, err, http.StatusBadRequest) // as both protocols specify
		} else if !standby {
			w.WriteHeader(success)
		}
	})
}

func (a receiver) admitBody(ctx context.Context, w http.ResponseWriter, r *http.Request, route string, limit int64, store func(context.Context, promalert.Receiver, []byte) error) error {
	monitors := a.Caller(ctx).Monitors
	to, err := monitors.PrometheusReceiver()
	if err != nil {
		return err
	}
	if err := a.Admit(w, r, route, limit); err != nil {
		return err
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return futago.Errorf(futago.CodeInvalid, "the body exceeds %d MiB", limit>>20).WithAction("send smaller batches")
	} else if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the body was not received completely").WithAction("retry").Wrap(err)
	}
	return store(ctx, to, body)
}
