package alerting_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

var updateMessages = flag.Bool("update", false, "TestEveryMessage rewrites "+messagesFile)

const messagesFile = "testdata/messages.txt"

// problemStart is when each problem begins, and problemLength how long it lasts.
var problemStart = time.Date(2027, 3, 1, 18, 20, 0, 0, time.UTC)

const problemLength = 2*time.Hour + 10*time.Minute

// episode is one problem, and its end.
type episode struct {
	title string
	// end is empty if the alert expires, only informs, or is left to an operator.
	begin, end []alert.Signal
}

// TestEveryMessage sends the problem and the end of each shipped monitor, shipped rule and built-in alert
// as mail and chat, in both languages. Read the changes of its file as a person on call would.
func TestEveryMessage(t *testing.T) {
	office := newPostOffice(t)
	var file strings.Builder
	file.WriteString("Written by: go test ./internal/alert/server/alerting -run TestEveryMessage -update\n")
	file.WriteString("The numbers of alerts are all shown as 1. A chat post is shown only if it differs from the mail.\n")
	for _, x := range slices.Concat(monitorEpisodes(office.Solo), ruleEpisodes(office.Solo), builtInEpisodes(t)) {
		fmt.Fprintf(&file, "\n======== %s\n", x.title)
		messages := office.play(x)
		if len(messages) == 0 || x.end != nil && len(messages) != 2 {
			t.Errorf("%s: got %d messages", x.title, len(messages))
		}
		for _, m := range messages {
			for _, language := range []string{"en", "ja"} {
				letter, post := office.deliver(m, language)
				checkReadable(t, x.title, letter)
				checkReadable(t, x.title, post)
				fmt.Fprintf(&file, "\n---- mail, %s\n%s\n", language, letter)
				if post != letter {
					fmt.Fprintf(&file, "\n---- chat, %s\n%s\n", language, post)
				}
			}
		}
	}
	if *updateMessages {
		office.Must(os.WriteFile(messagesFile, []byte(file.String()), 0o600))
	}
	stored, err := os.ReadFile(messagesFile)
	if err != nil || string(stored) != file.String() {
		t.Errorf("the messages differ from %s; run this test with -update, and review the difference", messagesFile)
	}
}

var (
	// literal matches what has dots and digits, and is no measurement.
	literal = regexp.MustCompile(`\b\d+\.\d+\.\d+\.\d+\b(?:[^.]|$)|port\d+\.\d+\.\d+|\d{8}T\d{6}Z|metrics\.max_\w+|cluster_listen`)
	// danglingColon is left by a value that an event lacks.
	danglingColon = regexp.MustCompile(`: *(,|$)`)
	// unreadable says what the first lines of a message must not have.
	unreadable = map[string]*regexp.Regexp{
		"a raw field":           regexp.MustCompile(`\w=\S|\b[a-z]+_[a-z_]+\b|\d(\.\d+){5}|\b(celsius|volts)\b`),
		"an unrounded number":   regexp.MustCompile(`\d\.\d\d|\d{7}|\d[hm]0[ms]\b`),
		"a library's error":     regexp.MustCompile(`\b(dial|read|write) (tcp|udp)|i/o timeout|context deadline|x509:`),
		"another time zone":     regexp.MustCompile(`\bUTC\b|\d\d:\d\dZ`),
		"a missing value":       regexp.MustCompile(`<nil>|<no value>|%!|[{}]`),
		"the problem as an end": regexp.MustCompile(`^\[OK\].*cleared: `),
	}
)

// checkReadable examines the subject, the heading, the message, and the problem that a recovery names.
func checkReadable(t *testing.T, title, text string) {
	t.Helper()
	for i, line := range strings.Split(text, "\n") {
		leads := i < 3 || strings.HasPrefix(line, "The problem was: ") || strings.HasPrefix(line, "発生していた問題: ")
		if leads && danglingColon.MatchString(line) {
			t.Errorf("%s: nothing follows the colon in %q", title, line)
		}
		for fault, pattern := range unreadable {
			if leads && pattern.MatchString(literal.ReplaceAllString(line, "")) {
				t.Errorf("%s: %s in %q", title, fault, line)
			}
		}
	}
}

// postOffice is the alert engine and its courier, with a mail server and a chat service that receive from them.
type postOffice struct {
	*replicatest.Solo
	state      *alert.State
	courier    alerting.Courier
	mail, chat string // addresses
	received   chan string
}

func newPostOffice(t *testing.T) *postOffice {
	t.Helper()
	o := &postOffice{Solo: replicatest.NewSolo(t, problemStart), received: make(chan string, 1)}
	o.Edit(func(e *node.Edit) error {
		return cmp.Or(
			e.PutNode(futago.Node{ID: "db1", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.11")}}),
			e.PutNode(futago.Node{ID: "device1", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}),
		)
	})
	var err error
	o.state, err = alert.Load(t.Context(), o.Records(), "messages")
	o.Must(err)
	o.state.Version = clusterversion.Supported
	o.courier = alerting.Courier{
		Keys: replicatest.Keys{}, Sender: &notify.Sender{}, Now: o.Now,
		Replica: func() (*task.Replica, error) { return o.Replica(), nil },
		Console: func() string { return "https://futago.example" },
	}
	chat := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var post struct{ Text string }
		err := json.NewDecoder(r.Body).Decode(&post)
		if err != nil {
			t.Error(err)
		}
		o.received <- post.Text
		_, _ = io.WriteString(w, "ok")
	}))
	t.Cleanup(chat.Close)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	o.Must(err)
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return inbox(o.received), nil }))
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(func() { _ = server.Close() })
	o.mail, o.chat = listener.Addr().String(), chat.URL
	return o
}

// play returns the messages of an episode, and leaves no alert open.
func (o *postOffice) play(x episode) []alert.Message {
	messages := o.step(problemStart, x.begin)
	if x.begin[0].Condition.AwaitsPoll() {
		messages = append(messages, o.step(problemStart.Add(time.Minute), nil)...)
	}
	end := problemStart.Add(problemLength)
	if x.end == nil && x.begin[0].Expire > 0 {
		end = problemStart.Add(x.begin[0].Expire)
	}
	messages = append(messages, o.step(end, x.end)...)
	if _, isLink := x.begin[0].Condition.Port(); isLink { // its recovery waits
		messages = append(messages, o.step(end.Add(time.Minute), nil)...)
	}
	o.step(end, []alert.Signal{{Subject: x.begin[0].Subject, Priority: alert.Removed}})
	return messages
}

// step returns what the engine sends after some signals.
func (o *postOffice) step(now time.Time, signals []alert.Signal) (sent []alert.Message) {
	everything := alert.Selector{Priorities: []alert.Priority{alert.Critical, alert.Warning, alert.Unknown, alert.Info}}
	config := alert.Config{
		Routes: []alert.Route{{Name: "all", Selector: everything, Channels: []string{"ops"}, GroupWait: new(futago.Duration(0))}},
		Nodes:  o.Replica().Machine.Index(),
	}
	o.state.Accept(now, alert.Input{Signals: signals})
	o.state.Sweep(now)
	for more := true; more; {
		more = o.state.Plan(now, &config)
		batch, changed, err := o.state.Flush()
		o.Must(err)
		if changed {
			o.Must(o.Propose(command.Of(entry.WriteRecords(batch))))
		}
		for _, d := range o.state.Ready(now) {
			sent, more = append(sent, d.Message), true
			o.state.Record(now, alert.Attempt{Channel: d.Channel, Number: d.Number})
		}
	}
	return sent
}

var alertNumber = regexp.MustCompile(`(Alert |アラート |/alerts/)\d+`)

// deliver returns a message as it arrives by mail and by chat, with its subject as the first line.
func (o *postOffice) deliver(m alert.Message, language string) (letter, post string) {
	send := func(transport string) string {
		channel := fmt.Sprintf(`{"name":"ops","language":%q,"time_zone":"Asia/Tokyo",%s}`, language, transport)
		o.Must(o.courier.Send(o.Context(), channel, m))
		return alertNumber.ReplaceAllString(strings.TrimSpace(<-o.received), "${1}1")
	}
	letter = send(fmt.Sprintf(`"mail":{"servers":[%q],"helo":"futago.example","from":"futago@example.com","to":["ops@example.com"]}`, o.mail))
	post = send(fmt.Sprintf(`"webhook":{"preset":"slack","url":%q}`, o.chat))
	return letter, post
}

// inbox is an SMTP session that passes on the subject and the text of each mail.
type inbox chan<- string

func (inbox) Mail(string, *smtp.MailOptions) error { return nil }
func (inbox) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (inbox) Reset()                               {}
func (inbox) Logout() error                        { return nil }

func (box inbox) Data(r io.Reader) error {
	m, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	subject, errSubject := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	text, errText := io.ReadAll(quotedprintable.NewReader(m.Body))
	box <- subject + "\n" + strings.ReplaceAll(string(text), "\r\n", "\n")
	return cmp.Or(errSubject, errText)
}
