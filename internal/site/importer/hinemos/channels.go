package hinemos

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// channels converts the fields of one priority, whose names start with p.
func (n *notification) channels(p string) []notify.Channel {
	n.tableBytes = 0
	switch n.item.number("notifyType", 0) {
	case byMail:
		return n.mail(p)
	case bySyslog:
		return n.syslog(p)
	case byJob:
		return []notify.Channel{{Job: n.job(p)}}
	case byCommand:
		return []notify.Channel{n.command(p)}
	}
	return []notify.Channel{n.webhook(n.detail.word(p + "RestAccessId"))}
}

func (n *notification) template(text string) string {
	text = strings.NewReplacer("{{", "{{`{{`}}", "{#[", "{{`{`}}#[").Replace(text)
	return substitute(text, func(name string) string {
		if field := n.field(name); field != "" {
			if n.item.number("notifyType", 0) == byREST { // the template is in a JSON string
				return strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(field)
			}
			return field
		}
		n.leaveOut("#[%s] in its message, which stays as it is", name)
		return "#[" + name + "]"
	})
}

// language returns the language of the channel for a Hinemos template.
func language(text string) string {
	if strings.Contains(text, "#[PRIORITY_JP") || hasJapanese(text) {
		return "ja"
	}
	return ""
}

func (n *notification) mailServer() notify.Mail {
	on := func(key string) bool { return strings.EqualFold(n.property("mail.smtp."+key), "true") }
	host, port := n.property("mail.smtp.host"), cmp.Or(n.property("mail.smtp.port"), "25")
	m := notify.Mail{Servers: []string{cmp.Or(n.MailServer, net.JoinHostPort(host, port))}, From: cmp.Or(n.MailFrom, n.property("mail.from.address")), Security: "none"}
	if host+n.MailServer == "" || m.From == "" {
		n.fail("the export lacks the mail server or the sender; set --mail-server and --mail-from")
	}
	if n.MailServer == "" && (host == "localhost" || net.ParseIP(host).IsLoopback()) {
		n.approximate("the mail server %s now means each manager's own host; set another with --mail-server", host)
	}
	if on("starttls.enable") {
		m.Security = "starttls"
	}
	if on("ssl.enable") {
		m.Security = "tls"
	}
	if user, password := n.property("mail.transport.user"), n.property("mail.transport.password"); on("auth") {
		m.User, m.Password = user, resource.Secret(password)
		if m.Security == "none" {
			m.Security = "starttls"
			n.approximate("it uses STARTTLS, because it sends a password")
		}
	}
	return m
}

// mail gives each blind copy its own channel.
func (n *notification) mail(p string) (list []notify.Channel) {
	base, server := notify.Channel{TimeZone: n.TimeZone}, n.mailServer()
	if id := n.detail.word("mailTemplateId"); n.templates[id] != nil {
		subject, body := n.templates[id].raw("subject"), n.templates[id].raw("body")
		base.Subject, base.Text = n.template(subject), n.template(body)
		base.Language = language(subject + body)
	} else if id != "" {
		n.leaveOut("its template %s, which the export lacks", id)
	}
	add := func(to, cc []string) {
		server.To, server.CC = to, cc
		base.Mail = new(server)
		list = append(list, base)
	}
	recipients := map[string][]string{}
	for address := range strings.SplitSeq(n.detail.word(p+"MailAddress"), ";") {
		kind, rest, _ := strings.Cut(address, ":")
		kind = strings.ToUpper(strings.TrimSpace(kind))
		if kind != "CC" && kind != "BCC" {
			kind, rest = "", address
		}
		rest = strings.TrimSpace(rest)
		if strings.Contains(rest, "#[") {
			n.leaveOut("the address %s, which has a variable; select nodes in a route instead", rest)
		} else if rest != "" {
			recipients[kind] = append(recipients[kind], rest)
		}
	}
	if recipients[""] != nil {
		add(recipients[""], recipients["CC"])
	} else if recipients["CC"] != nil {
		add(recipients["CC"], nil)
	}
	for _, address := range recipients["BCC"] {
		add([]string{address}, nil)
	}
	if list == nil {
		n.leaveOut("the priority %s, which has no address", p)
	}
	return list
}

func (n *notification) syslog(p string) (list []notify.Channel) {
	e := n.detail
	if !e.flag("esaclateFacilityFlg") { // so spelt
		n.fail("syslog cannot be sent to each alert's own node")
	}
	for _, node := range n.index.Members(n.place(e.word("escalateFacility"))) {
		address := net.JoinHostPort(monitoring.Address(node), fmt.Sprint(cmp.Or(e.port("escalatePort"), 514)))
		list = append(list, notify.Channel{Syslog: &notify.Syslog{Address: address, Facility: e.number(p+"SyslogFacility", 8) / 8}})
	}
	if list == nil {
		n.fail("its scope has no nodes")
	}
	e.ignore(p+"EscalateMessage", p+"SyslogPriority")
	n.approximate("it sends RFC 5424 by UDP, with Futago's own text and severity")
	return list
}

func (n *notification) job(p string) *notify.Job {
	e := n.detail
	if e.flag("notifyJobType", "retry*", "successInternalFlg", "failureInternalFlg", "joblink*") {
		n.fail("Futago has no job links")
	}
	e.ignore(p+"JobFailurePriority", "jobExecFacility") // a failed start raises channel-failing
	u, start := n.start(e.word(p+"JobunitId"), e.word(p+"JobId"))
	if u == nil {
		return &notify.Job{}
	}
	for _, v := range u.out.Variables {
		if v.Ask != "" && v.Value == nil {
			n.fail("its job needs a value for %s", v.Name)
		}
	}
	if renotifyPeriod(n.item) > 0 {
		n.approximate("it does not start the job again while the problem lasts")
	}
	return &notify.Job{Unit: start.Unit, Job: start.Job, TriggerValues: n.triggerValues(u)}
}

// triggerValues gives the variables of a notified unit the values that they have in a mail.
func (n *notification) triggerValues(u *unit) map[string]string {
	values, fixed := map[string]string{}, n.detail.flag("jobExecFacilityFlg")
	for _, id := range distinct(slices.Clone(u.alertFields)) {
		switch {
		case id == "FACILITY_ID" && fixed:
			values["node"] = literal(string(placeID(n.detail.word("jobExecFacility"))))
		case id == "FACILITY_ID":
			values["node"] = n.field(id)
			for _, s := range n.subscriptions[n.id] {
				if s.jobAlert != "" && s.target == "" {
					n.approximate("%s has no node, so a job that it starts on #[FACILITY_ID] fails; give the notification a fixed scope", s.name)
				}
			}
		case id != "MESSAGE" && id != "ORG_MESSAGE":
			values[alertVariables[id]] = n.field(id)
		}
	}
	if len(values) == 0 {
		return nil
	}
	return values
}

var commandEnvironment = map[string]string{"MESSAGE": "FUTAGO_MESSAGE", "ORG_MESSAGE": "FUTAGO_DETAIL"}

var shellName = lazily(`^\w+$`)

// command passes the variables that the environment lacks as the lines of the channel's text.
// For the priority ok, it runs the command for info, and only at a recovery.
func (n *notification) command(p string) notify.Channel {
	if n.detail.number("commandSettingType", 1) == 2 {
		n.fail("it names a command template, which is not exported")
	}
	c := notify.Channel{Timeout: n.detail.duration("commandTimeout", time.Millisecond), TimeZone: n.TimeZone}
	prelude, reads := `case "$FUTAGO_PRIORITY" in ok|removed) exit 0; esac; `, ""
	if p == string(alert.OK) {
		prelude, p = `[ "$FUTAGO_PRIORITY" = ok ] || exit 0; `, string(alert.Info)
	}
	n.detail.ignore(p + "EffectiveUser")
	n.approximate("its command runs on Futago's managers as their user; each variable is one word")
	run := shellText(n.detail.raw(p+"Command"), func(name string) string {
		if base, _, _ := strings.Cut(name, ":"); commandEnvironment[base] != "" {
			return commandEnvironment[base]
		} else if base != "JOB_MESSAGE" {
			name = base
		}
		field := n.field(name)
		if field == "" {
			n.fail("a command's environment has nothing like #[%s]", name)
		}
		if !shellName().MatchString(name) {
			name = fmt.Sprintf("%x", name)
		}
		if read := "IFS= read -r HINEMOS_" + name + "; "; !strings.Contains(reads, read) {
			reads, c.Text = reads+read, c.Text+field+"\n"
		}
		return "HINEMOS_" + name
	})
	if reads != "" {
		prelude += "{ " + reads + "} <<END\n$FUTAGO_TEXT\nEND\n"
	}
	c.Command = &notify.Command{Run: prelude + run}
	return c
}

func (n *notification) webhook(id string) notify.Channel {
	const post, basic = 1, 1
	e, hook := n.endpoints[id], &notify.Webhook{}
	hook.URL, hook.Headers, hook.Body = resource.Secret(e.word("sendUrlString")), map[string]resource.Secret{}, n.template(e.raw("sendHttpBody"))
	texts := string(hook.URL)
	for _, h := range e.ordered("sendHttpHeaders", "headerOrderNo") {
		hook.Headers[h.word("key")], texts = resource.Secret(h.word("value")), texts+h.word("value")
	}
	switch auth := e.number("authType", 0); {
	case e == nil:
		n.fail("the export lacks its REST access %s", id)
	case e.number("sendHttpMethodType", post) != post || auth > basic || variableSyntax().MatchString(texts):
		n.fail("a webhook can only POST, without a sign-in request, and without variables in its URL or headers")
	case auth == basic:
		hook.Headers["Authorization"] = resource.Secret("Basic " + base64.StdEncoding.EncodeToString([]byte(e.word("authBasicUser")+":"+e.raw("authBasicPassword"))))
	}
	if e.flag("useWebProxy", "webProxy*") {
		n.leaveOut("its proxy; set HTTPS_PROXY on the managers")
	}
	e.ignore("auth*", "httpRetryNum") // the outbox retries
	timeout := e.duration("httpConnectTimeout", time.Millisecond) + e.duration("httpRequestTimeout", time.Millisecond)
	return notify.Channel{Webhook: hook, Timeout: timeout, TimeZone: n.TimeZone, Language: language(e.raw("sendHttpBody"))}
}
