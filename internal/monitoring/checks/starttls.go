package checks

import (
	"bufio"
	"bytes"
	"encoding/asn1"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/futago/futago/internal/text/lazy"
)

// maxDialogue is how much a server may send before TLS.
const maxDialogue = 64 << 10

// dialogue is how a line protocol starts TLS. The first turn is the server's greeting.
type dialogue struct {
	// last matches the line that ends a reply.
	last  lazy.Regexp
	turns []turn
	quit  string
}

// turn is a command and how the last line of its reply must start.
type turn struct{ send, want string }

var (
	numbered  = lazy.MustCompile(`^\d{3}[ \r\n]`)
	dialogues = map[string]dialogue{
		"smtp":  {numbered, []turn{{"", "220"}, {"EHLO {{self}}", "250"}, {"STARTTLS", "220"}}, "QUIT\r\n"},
		"lmtp":  {numbered, []turn{{"", "220"}, {"LHLO {{self}}", "250"}, {"STARTTLS", "220"}}, "QUIT\r\n"},
		"ftp":   {numbered, []turn{{"", "220"}, {"AUTH TLS", "234"}}, "QUIT\r\n"},
		"nntp":  {numbered, []turn{{"", "20"}, {"STARTTLS", "382"}}, "QUIT\r\n"},
		"pop3":  {lazy.MustCompile(`^`), []turn{{"", "+OK"}, {"STLS", "+OK"}}, "QUIT\r\n"},
		"imap":  {lazy.MustCompile(`(?i)^(a |\* (BYE|PREAUTH))`), []turn{{"", "* OK"}, {"a STARTTLS", "A OK"}}, "b LOGOUT\r\n"},
		"sieve": {lazy.MustCompile(`(?i)^(OK|NO|BYE)`), []turn{{"", "OK"}, {"STARTTLS", "OK"}}, "LOGOUT\r\n"},
	}
)

// startTLS takes a connection to where the TLS handshake begins, and returns the server's greeting.
func startTLS(conn net.Conn, protocol string) (greeting string, _ error) {
	switch protocol {
	case "":
		return "", nil
	case "ldap":
		return "", startLDAP(conn)
	case "postgres":
		return "", startPostgres(conn)
	}
	d, in := dialogues[protocol], bufio.NewReader(io.LimitReader(conn, maxDialogue))
	for _, t := range d.turns {
		if t.send != "" {
			if _, err := io.WriteString(conn, strings.Replace(t.send, "{{self}}", addressLiteral(conn), 1)+"\r\n"); err != nil {
				return "", err
			}
		}
		for {
			line, err := in.ReadString('\n')
			if err != nil {
				return "", fmt.Errorf("no complete reply: %w", err)
			}
			if t.send == "" {
				greeting += line
			}
			if strings.HasPrefix(strings.ToUpper(line), t.want) && (protocol == "imap" || d.last.MatchString(line)) {
				break
			}
			if d.last.MatchString(line) {
				return "", fmt.Errorf("the server replied %.200q", strings.TrimSpace(line))
			}
		}
	}
	return greeting, nil
}

// addressLiteral names this host as RFC 5321 does without a domain.
func addressLiteral(conn net.Conn) string {
	host, _, _ := net.SplitHostPort(conn.LocalAddr().String())
	if strings.Contains(host, ":") {
		return "[IPv6:" + host + "]"
	}
	return "[" + host + "]"
}

var errNoTLS = errors.New("the server does not offer TLS")

func startPostgres(conn net.Conn) error {
	const sslRequest = "\x00\x00\x00\x08\x04\xd2\x16\x2f"
	if _, err := io.WriteString(conn, sslRequest); err != nil {
		return err
	}
	var reply [1]byte
	if _, err := io.ReadFull(conn, reply[:]); err != nil || reply[0] == 'S' {
		return err
	}
	return errNoTLS
}

// startLDAP sends the extended request of RFC 4511, section 4.14.
func startLDAP(conn net.Conn) error {
	if _, err := io.WriteString(conn, "\x30\x1d\x02\x01\x01\x77\x18\x80\x161.3.6.1.4.1.1466.20037"); err != nil {
		return err
	}
	message, err := readBER(conn)
	if err != nil {
		return err
	}
	fields := bytes.NewReader(message)
	_, errID := readBER(fields)
	response, err := readBER(fields)
	if errID != nil || err != nil || !bytes.HasPrefix(response, []byte{asn1.TagEnum, 1, 0}) {
		return errNoTLS
	}
	return nil
}

// readBER returns the content of one element. Active Directory pads lengths, which encoding/asn1 refuses.
func readBER(r io.Reader) ([]byte, error) {
	var head [2]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	size := int(head[1])
	if size >= 0x80 {
		digits := make([]byte, size&0x7f)
		if _, err := io.ReadFull(r, digits); err != nil {
			return nil, err
		}
		size = 0
		for _, d := range digits {
			size = size<<8 | int(d)
			if size > maxDialogue {
				return nil, errNoTLS
			}
		}
	}
	content := make([]byte, size)
	_, err := io.ReadFull(r, content)
	return content, err
}
