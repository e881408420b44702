package alertapi

import (
	"cmp"
	"context"
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"fmt"
	"html/template"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/acklink"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

//go:embed acklink.html
var ackSource string

// ackPage shows what the message has shown, and nothing of the console.
var ackPage = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Parse(ackSource))
})

type ackView struct{ Language, Title, Key, Priority, Look, Message, Result, Name, Recipient, Button string }

// ackPriorities have the console's colour and Japanese word for each priority of an open alert.
var ackPriorities = map[alert.Priority]struct{ look, japanese string }{
	alert.Critical: {"bad", "危険"},
	alert.Warning:  {"poor", "警告"},
	alert.Unknown:  {"fair", "不明"},
}

func (v *ackView) setPriority(p alert.Priority) {
	v.Priority = string(p)
	v.Look = ackPriorities[p].look
	if v.Language == "ja" {
		v.Priority = ackPriorities[p].japanese
	}
}

// setTitle moves a long key, such as a list of labels, out of the heading.
func (v *ackView) setTitle(a *alert.Alert) {
	const longestInHeading = 30
	v.Title = a.Title()
	shown := a.Shown()
	if len(shown.Key) > longestInHeading && a.Unit == "" {
		v.Key = shown.Key
		shown.Key = ""
		v.Title = shown.Title()
	}
}

// maxAckForm limits the body of the form, in bytes.
const maxAckForm = 1024

// LinkPage is the page of acknowledgement links. The link's signature stands for a sign-in, so its
// services have no limits. A GET changes nothing, because mail scanners follow links.
type LinkPage struct {
	Server  rest.Server
	Alerts  service.Alerts
	Objects service.Objects
	Key     acklink.Key
}

// ackVisit is a request with a link.
type ackVisit struct {
	link    acklink.Link
	channel notify.Channel
	alert   alert.Alert
}

var errAckLink = futago.Errorf(futago.CodeForbidden, "the link is not valid")

// openAckLink refuses a link whose channel is gone or no longer has links, which is how they are revoked.
func (p LinkPage) openAckLink(ctx context.Context, token string) (v ackVisit, err error) {
	link, valid := p.Key.Verify(token, p.Server.Now())
	if !valid {
		return v, errAckLink
	}
	v.link = link
	stored, err := p.Objects.GetObject(ctx, notify.Channels, link.Channel)
	if err == nil {
		err = json.Unmarshal(stored.Value, &v.channel)
	}
	if err == nil {
		v.alert, err = p.Alerts.Alert(ctx, link.Alert)
	}
	outdated := !v.channel.Acknowledge || v.channel.LinkSerial != link.Serial || v.alert.Since.Unix() != link.Since
	if futago.CodeOf(err) == futago.CodeNotFound || err == nil && outdated {
		return ackVisit{}, errAckLink
	}
	return v, err
}

func (p LinkPage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), rest.Timeout)
	defer cancel()
	v, err := p.openAckLink(ctx, r.URL.Query().Get(acklink.Param))
	if err == nil && r.Method == http.MethodPost {
		var answered bool
		answered, err = p.Server.RelayForm(w, r)
		if answered {
			return
		}
		if err == nil {
			err = p.acknowledge(ctx, &v, w, r)
		}
	}
	language, view := fact.English, ackView{Language: "en"}
	if v.channel.Language == "ja" || v.channel.Name == "" && strings.HasPrefix(r.Header.Get("Accept-Language"), "ja") {
		language, view.Language = japanese.Language, "ja"
	}
	status := http.StatusOK
	var result *futago.Fact
	switch {
	case futago.CodeOf(err) == futago.CodeForbidden:
		status, result = http.StatusForbidden, alertfact.LinkInvalid.New()
	case err != nil:
		status, result = p.Server.Status(ctx, err), alertfact.LinkFailed.New()
	case !v.alert.Open():
		result = alertfact.LinkEnded.New()
	case v.alert.Ack != nil:
		result = alertfact.LinkTaken.New(v.alert.Ack.Owner)
	}
	if err == nil {
		view.setTitle(&v.alert)
		view.Message = language.Text(alert.Said(v.alert.Source, v.alert.Message, v.alert.Fact))
	}
	if err == nil && v.alert.Open() {
		view.setPriority(v.alert.Priority)
		view.Recipient = v.link.Recipient
	}
	if result != nil {
		view.Result = language.Text(result)
	}
	view.Name, view.Button = language.Text(alertfact.LinkName.New()), language.Text(alertfact.LinkButton.New())
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_ = ackPage().Execute(w, view) // the reader has gone
}

// acknowledge takes an alert that is open and has no owner, and reads it again.
func (p LinkPage) acknowledge(ctx context.Context, v *ackVisit, w http.ResponseWriter, r *http.Request) (err error) {
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(rest.Timeout)) // every real connection has deadlines
	r.Body = http.MaxBytesReader(w, r.Body, maxAckForm)
	if err := r.ParseForm(); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the form cannot be read").Wrap(err)
	}
	if !v.alert.Open() || v.alert.Ack != nil {
		return nil
	}
	owner := strings.Join(strings.Fields(r.PostForm.Get("owner")), " ")
	who := service.Actor{Name: alert.LinkUser + v.channel.Name, Request: new(resource.Request)}
	_, _ = rand.Read(who.Proposal[:]) // never fails
	entry := p.Server.Audit(ctx)
	entry.Who, entry.Detail = who.Name, fmt.Sprintf("alert %d, sent to %s, for %q", v.alert.ID, cmp.Or(v.link.Recipient, "channel "+v.channel.Name), owner)
	err = p.Alerts.AcknowledgeByLink(ctx, who, v.alert.ID, cmp.Or(owner, v.link.Recipient))
	if err == nil {
		v.alert, err = p.Alerts.Alert(ctx, v.alert.ID)
	}
	if err == nil && v.alert.Open() && v.alert.Ack == nil {
		return futago.Errorf(futago.CodeUnknown, "the acknowledgement has not taken effect yet")
	}
	return err
}
