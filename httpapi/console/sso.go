package console

import (
	"net/http"
	"net/url"
)

// startSSO sends the browser to the identity provider.
func (c *console) startSSO(w http.ResponseWriter, r *http.Request) {
	chooseLanguage(w, r)
	next := ownPage(r.URL.Query().Get("next"))
	address, err := c.o.SSO.Start(w, r, next)
	if err != nil {
		c.refuseSignIn(w, r, signInForm{Next: next}, err)
		return
	}
	http.Redirect(w, r, address, http.StatusSeeOther)
}

// finishSSO receives the browser back. A redirect would continue the provider's navigation, in
// which the browser withholds the strict session cookie, so a page starts a new one.
func (c *console) finishSSO(w http.ResponseWriter, r *http.Request) {
	chooseLanguage(w, r)
	next, err := c.o.SSO.Finish(w, r)
	form := signInForm{Next: ownPage(next), Done: err == nil}
	if err != nil {
		c.refuseSignIn(w, r, form, err)
		return
	}
	w.Header().Set("Refresh", "0; url=/sign-in?again&next="+url.QueryEscape(form.Next))
	c.showSignIn(w, r, http.StatusOK, form)
}

// ownPage is the target of a sign-in that may need no click. Another site can link to that, so
// it must not reach the API.
func ownPage(next string) string {
	next = local(next)
	if !isPage(next) {
		return "/"
	}
	return next
}
