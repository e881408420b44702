package console

import (
	"errors"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// formTimeout bounds how long a client may take to send it.
const formTimeout = 10 * time.Second

type signInForm struct {
	Next    string
	Name    string
	Message string
	Action  string
	// SSO offers single sign-on, and Done says that it has succeeded.
	SSO, SSORequired, Done bool
}

func (c *console) toSignIn(w http.ResponseWriter, r *http.Request) {
	to := "/sign-in"
	if next := r.URL.RequestURI(); r.Method == http.MethodGet && next != "/" {
		to += "?next=" + url.QueryEscape(next)
	}
	http.Redirect(w, r, to, http.StatusSeeOther)
}

func (c *console) signInPage(w http.ResponseWriter, r *http.Request) {
	chooseLanguage(w, r)
	if _, err := c.o.Caller(r); err == nil {
		http.Redirect(w, r, local(r.URL.Query().Get("next")), http.StatusSeeOther)
		return
	}
	next := local(r.URL.Query().Get("next"))
	// A link from the other manager or from a mail arrives without the strict session cookie.
	// The browser sends it once this site itself navigates. Such links may not reach the API.
	if r.Header.Get("Sec-Fetch-Site") == "cross-site" && !r.URL.Query().Has("again") && isPage(next) {
		w.Header().Set("Refresh", "0; url=/sign-in?again&next="+url.QueryEscape(next))
	}
	c.showSignIn(w, r, http.StatusOK, signInForm{Next: next})
}

func (c *console) showSignIn(w http.ResponseWriter, r *http.Request, status int, form signInForm) {
	if c.o.SSO != nil {
		p := c.o.SSO.Offer(r)
		form.SSO, form.SSORequired = p != nil, p != nil && p.Required
	}
	c.render(w, status, "sign-in", page{Title: "Sign in", Body: form})
}

// isPage reports whether a local address belongs to a page in the navigation.
func isPage(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	section, _, _ := strings.Cut(strings.TrimPrefix(path.Clean(u.Path), "/"), "/")
	return section == "wall" || section == "runs" || slices.ContainsFunc(nav, func(n navItem) bool { return n.Path == "/"+section })
}

// local keeps a redirect on this site: a path of our own, else the live page.
func local(next string) string {
	u, err := url.Parse(next)
	if err != nil || u.IsAbs() || u.Host != "" || u.User != nil || !strings.HasPrefix(next, "/") ||
		strings.HasPrefix(next, "//") || strings.ContainsAny(next, "\\\t\r\n") {
		return "/"
	}
	return next
}

func (c *console) signIn(w http.ResponseWriter, r *http.Request) {
	chooseLanguage(w, r)
	if err := readForm(w, r, maxForm); err != nil {
		c.problem(w, r, Caller{}, err)
		return
	}
	form := signInForm{Next: local(r.PostForm.Get("next")), Name: typed(r.PostForm.Get("name"))}
	err := c.o.SignIn(w, r, r.PostForm.Get("name"), r.PostForm.Get("password"))
	if err == nil {
		http.Redirect(w, r, form.Next, http.StatusSeeOther)
		return
	}
	c.refuseSignIn(w, r, form, err)
}

func (c *console) refuseSignIn(w http.ResponseWriter, r *http.Request, form signInForm, err error) {
	status, ok := statusOf[futago.CodeOf(err)]
	e, isOurs := errors.AsType[*futago.Error](err)
	if !ok || !isOurs {
		c.problem(w, r, Caller{}, err)
		return
	}
	form.Message, form.Action = e.Message, e.Action
	c.showSignIn(w, r, status, form)
}

var errSessionRemains = futago.Errorf(futago.CodeUnavailable, "this browser is signed out, but the managers could not end its session").
	WithAction("a copy of its cookie stays valid until it expires, or the password changes")

func (c *console) signOut(w http.ResponseWriter, r *http.Request) {
	if err := c.o.SignOut(w, r); err != nil {
		c.log.Warn("a session was only removed from its browser", "err", err)
		c.refuseSignIn(w, r, signInForm{Next: "/"}, errSessionRemains)
		return
	}
	http.Redirect(w, r, "/sign-in", http.StatusSeeOther)
}
