package httpapi

import "net/http"

// formHeader marks a console form that a script has sent. The reply names the next page in it,
// instead of redirecting, so that the page and its text stay if the form is refused.
const formHeader = "Futago-Form"

type scriptedForm struct{ http.ResponseWriter }

// WriteHeader replaces a redirect, also one that the leader has sent.
func (w scriptedForm) WriteHeader(status int) {
	if status == http.StatusSeeOther {
		w.Header().Set(formHeader, w.Header().Get("Location"))
		w.Header().Del("Location")
		status = http.StatusOK
	}
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap serves [http.ResponseController].
func (w scriptedForm) Unwrap() http.ResponseWriter { return w.ResponseWriter }
