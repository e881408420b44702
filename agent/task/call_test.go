package task

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestCall(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		w.WriteHeader(http.StatusTeapot)
		fmt.Fprintf(w, "%s %s %s %s", r.Method, r.Host, r.Header.Get("X-A"), b)
	})
	mux.Handle("/moved", http.RedirectHandler("/echo", http.StatusTemporaryRedirect))
	mux.Handle("/login", http.RedirectHandler("/echo", http.StatusFound))
	mux.Handle("/done", http.RedirectHandler("/echo", http.StatusSeeOther))
	mux.Handle("/round", http.RedirectHandler("/round", http.StatusFound))
	mux.HandleFunc("/slow", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	mux.HandleFunc("/cut", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		_, _ = io.WriteString(w, "part")
	})
	plain, secure := httptest.NewServer(mux), httptest.NewUnstartedServer(mux)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	gone := httptest.NewServer(mux)
	gone.Close()
	t.Cleanup(plain.Close)
	t.Cleanup(secure.Close)
	for name, test := range map[string]struct {
		call  futago.JobHTTP
		value int
		want  string // in the output, or in the error
	}{
		"status":     {futago.JobHTTP{URL: plain.URL + "/none"}, 404, "404 page not found"},
		"all":        {futago.JobHTTP{URL: plain.URL + "/moved", Method: "PUT", Headers: map[string]string{"host": "shop", "x-a": "b"}, Body: "text"}, 418, " b text"},
		"host":       {futago.JobHTTP{URL: plain.URL + "/echo", Headers: map[string]string{"host": "shop"}}, 418, "GET shop"},
		"lost POST":  {futago.JobHTTP{URL: plain.URL + "/login", Method: "POST"}, 302, ""},
		"see other":  {futago.JobHTTP{URL: plain.URL + "/done", Method: "POST"}, 418, "GET "},
		"in circles": {futago.JobHTTP{URL: plain.URL + "/round"}, Failed, "10 redirects"},
		"late":       {futago.JobHTTP{URL: plain.URL + "/slow", Timeout: futago.Duration(200 * time.Millisecond)}, Failed, "the request was sent, and may have taken effect: no complete response within 200ms"},
		"cut":        {futago.JobHTTP{URL: plain.URL + "/cut"}, Failed, "the response, 200 OK, was interrupted"},
		"refused":    {futago.JobHTTP{URL: gone.URL}, Failed, "connection refused"},
		"untrusted":  {futago.JobHTTP{URL: secure.URL}, Failed, "its certificate is not trusted"},
		"no TLS":     {futago.JobHTTP{URL: strings.Replace(plain.URL, "http:", "https:", 1)}, Failed, "it does not speak TLS"},
		"no name":    {futago.JobHTTP{URL: "http://nowhere.invalid"}, Failed, "nowhere.invalid does not resolve"},
		"no URL":     {futago.JobHTTP{URL: "http://[x"}, Failed, "correct the job"},
	} {
		t.Run(name, func(t *testing.T) {
			var out, notes bytes.Buffer
			value, err := call(t.Context(), &test.call, Env{Stdout: &out, Stderr: &notes})
			text := out.String()
			if err != nil {
				text = err.Error()
			}
			if value != test.value || (value == Failed) != (err != nil) || !strings.Contains(text, test.want) {
				t.Errorf("%d, %s", value, text)
			}
		})
	}
	// A URL may contain a secret, and what a task writes is shown to all who may read.
	for _, at := range []string{plain.URL + "/moved", gone.URL, "http://[x"} {
		var notes bytes.Buffer
		_, err := call(t.Context(), &futago.JobHTTP{URL: at + "/?token=hunter2"}, Env{Stdout: io.Discard, Stderr: &notes})
		if said := fmt.Sprint(notes.String(), err); strings.Contains(said, "hunter2") {
			t.Errorf("it says %s", said)
		}
	}
}

func TestCall_UnknownOutcome(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("/drop", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	for path, status := range map[string]int{"/cut": http.StatusOK, "/rejected": http.StatusForbidden} {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "100")
			w.WriteHeader(status)
		})
	}
	web := httptest.NewServer(mux)
	t.Cleanup(web.Close)
	gone := httptest.NewServer(mux)
	gone.Close()
	key := map[string]string{"idempotency-key": "invoice-7"}
	for name, test := range map[string]struct {
		call      futago.JobHTTP
		isUnknown bool
	}{
		"POST":          {futago.JobHTTP{URL: web.URL + "/drop", Method: "POST"}, true},
		"PATCH":         {futago.JobHTTP{URL: web.URL + "/drop", Method: "PATCH"}, true},
		"cut success":   {futago.JobHTTP{URL: web.URL + "/cut", Method: "POST"}, true},
		"cut rejection": {futago.JobHTTP{URL: web.URL + "/rejected", Method: "POST"}, false},
		"not sent":      {futago.JobHTTP{URL: gone.URL, Method: "POST"}, false},
		"with a key":    {futago.JobHTTP{URL: web.URL + "/drop", Method: "POST", Headers: key}, false},
		"GET":           {futago.JobHTTP{URL: web.URL + "/drop"}, false},
		"PUT":           {futago.JobHTTP{URL: web.URL + "/drop", Method: "PUT"}, false},
	} {
		value, err := call(t.Context(), &test.call, Env{Stdout: io.Discard, Stderr: io.Discard})
		if value != Failed || errors.Is(err, ErrOutcomeUnknown) != test.isUnknown {
			t.Errorf("%s: %d, %v", name, value, err)
		}
	}
}

func TestCall_SignInPage(t *testing.T) {
	const form = `<html><form><input name="p" type="password"></form></html>`
	pages := map[string]string{
		"/session/new":      form,
		"/en/":              form,
		"/login":            form,
		"/oauth2/authorize": `<!DOCTYPE html><script src="app.js"></script>`,
		"/result":           "<html>Done</html>",
		"/auth/export.csv":  "a,b",
	}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch to := r.URL.Query().Get("to"); {
		case to == "":
			_, _ = io.WriteString(w, pages[r.URL.Path])
		case r.Method == http.MethodPost:
			http.Redirect(w, r, to, http.StatusSeeOther)
		default:
			http.Redirect(w, r, to, http.StatusFound)
		}
	}))
	t.Cleanup(web.Close)
	for request, want := range map[string]int{
		"GET /work?to=/session/new":      302,
		"POST /work?to=/login":           303,
		"GET /work?to=/oauth2/authorize": 302,
		"GET /?to=/login":                302,
		"POST /work?to=/result":          200,
		"GET /work?to=/auth/export.csv":  200,
		"GET /?to=/en/":                  200,
		"GET /login":                     200,
	} {
		method, path, _ := strings.Cut(request, " ")
		var notes bytes.Buffer
		value, err := call(t.Context(), &futago.JobHTTP{URL: web.URL + path, Method: method}, Env{Stdout: io.Discard, Stderr: &notes})
		if value != want || err != nil || strings.Contains(notes.String(), "sign-in page") == (want == 200) {
			t.Errorf("%s: %d, %v, %s", request, value, err, &notes)
		}
	}
}
