package httpapi

import (
	"cmp"
	"context"
	"errors"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/promalert"
)

// The names of the receiving routes in permissions and admission.
const (
	remoteWriteRoute = "remote-write"
	postAlertsRoute  = "post-alerts"
)

const maxPostedBytes = 4 << 20

type receiverBackend interface {
	// PrometheusReceiver fails unless this manager leads.
	PrometheusReceiver() (promalert.Receiver, error)
}

// receiveRoutes adds remote write and Alertmanager's API, which are not part of the OpenAPI document.
func (a *API) receiveRoutes(r chi.Router) {
	write := a.receive(remoteWriteRoute, timeseries.MaxWriteBytes, http.StatusNoContent, func(ctx context.Context, to promalert.Receiver, body []byte) error {
		w, err := timeseries.DecodeWrite(body)
		if err == nil && len(w.Series) > 0 {
			err = to.Write(ctx, callerOf(ctx).name, w.Series)
		}
		return cmp.Or(err, w.Refused)
	})
	r.With(onlyWriteVersion1).Post("/prometheus/api/v1/write", write)
	r.Post("/api/v2/alerts", a.receive(postAlertsRoute, maxPostedBytes, http.StatusOK, func(ctx context.Context, to promalert.Receiver, body []byte) error {
		valid, refused := promalert.ParsePosted(body)
		return cmp.Or(to.Post(ctx, valid), refused)
	}))
}

// onlyWriteVersion1 answers other messages and encodings with 415, as remote write 2.0 specifies.
func onlyWriteVersion1(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const protobuf, message = "application/x-protobuf", "prometheus.WriteRequest"
		kind, params, _ := mime.ParseMediaType(cmp.Or(r.Header.Get("Content-Type"), protobuf)) // a malformed one is empty
		if kind == protobuf && cmp.Or(params["proto"], message) == message && cmp.Or(r.Header.Get("Content-Encoding"), "snappy") == "snappy" {
			next.ServeHTTP(w, r)
			return
		}
		draftOf(r.Context()).skip = true
		writeProblem(w, r, &Problem{
			Title: http.StatusText(http.StatusUnsupportedMediaType), Status: http.StatusUnsupportedMediaType, Code: futago.CodeInvalid,
			Detail: "only remote write 1.0 is supported", Action: "send " + message + " as " + protobuf + " with the encoding snappy",
		})
	})
}

// receive answers a sender once its data is committed. Only its refusals are audited.
func (a *API) receive(route string, limit int64, success int, store func(context.Context, promalert.Receiver, []byte) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		c, err := callerOf(ctx).permit(route)
		if err == nil {
			err = allows(c, futago.RoleOperator)
		}
		if err != nil {
			writeProblem(w, r, a.problem(ctx, err))
			return
		}
		draftOf(ctx).skip = true
		if b, ok := a.o.Backend.(forwardBackend); ok && a.leads(caller{}) != nil {
			err = b.ForwardChange(ctx, w, r, c.local)
		} else if err = a.admitBody(ctx, w, r, route, limit, store); err == nil {
			w.WriteHeader(success)
		}
		if code := futago.CodeOf(err); code == futago.CodeNotLeader || code == futago.CodeIncompatible { // senders retry only after 5xx
			err = futago.Errorf(futago.CodeUnavailable, "the data cannot be stored now: %v", err).WithAction("retry")
		}
		if err != nil {
			p := a.problem(ctx, err)
			if p.Status == http.StatusUnprocessableEntity { // both protocols use 400
				p.Status, p.Title = http.StatusBadRequest, http.StatusText(http.StatusBadRequest)
			}
			writeProblem(w, r, p)
		}
	}
}

func (a *API) admitBody(ctx context.Context, w http.ResponseWriter, r *http.Request, route string, limit int64, store func(context.Context, promalert.Receiver, []byte) error) error {
	b, err := optional[receiverBackend](a)
	if err != nil {
		return err
	}
	to, err := b.PrometheusReceiver()
	if err != nil {
		return err
	}
	class := a.admission[route]
	if err := class.enter(ctx, callerOf(ctx)); err != nil {
		return err
	}
	defer class.leave()
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(requestTimeout)) // every real connection has deadlines
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return futago.Errorf(futago.CodeInvalid, "the body exceeds %d MiB", limit>>20).WithAction("send smaller batches")
	} else if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the body was not received completely").WithAction("retry").Wrap(err)
	}
	return store(ctx, to, body)
}
