// Package snmp reads variables from an SNMP agent, in versions 1, 2c and 3.
package snmp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

const (
	maxRows = 20_000 // of one walk; it also ends the walk of an agent that loops
	maxText = 1024
	// A bulk request asks for up to largeBulk variables, and for smallBulk after that has failed.
	largeBulk, smallBulk = 25, 5
)

// Probe gets single variables and walks table columns. OIDs are numeric.
type Probe struct {
	Address netip.Addr
	// Access has its secrets in plain text. The default community is "public".
	Access    futago.SNMPAccess
	Get, Walk []string
	// Table is optional.
	Table *Table
}

// Variable is a value that an agent returned.
type Variable struct {
	// Text is the value, in decimal if it is a number.
	Text string
	// CounterBits is 32 or 64 for a counter, otherwise 0.
	CounterBits int
}

// Reading holds variables by requested OID and then by row index, which is "" for a get.
// Variables that the agent does not have are left out.
type Reading map[string]map[string]Variable

// Look fails unless the agent responds to every request.
func (p Probe) Look(ctx context.Context) error {
	_, err := p.Read(ctx, func(string, []byte) (string, bool) { return "", false })
	return err
}

// Read is Look, and returns the variables. decode returns the text of an octet string,
// or false if it is binary.
func (p Probe) Read(ctx context.Context, decode func(oid string, b []byte) (string, bool)) (Reading, error) {
	r := Reading{}
	err := p.run(ctx, decode, func(c *session) (err error) {
		for i := 0; err == nil && i < len(p.Get); i++ {
			r[p.Get[i]], err = c.get(p.Get[i])
		}
		if err != nil || len(p.Walk) == 0 {
			return err
		}
		return c.walkAll(p.Walk, cmp.Or(p.Table, &Table{Columns: 1}), r)
	})
	if err != nil {
		return nil, err
	}
	return r, nil
}

// run makes the requests of one check.
func (p Probe) run(ctx context.Context, decode func(oid string, b []byte) (string, bool), requests func(*session) error) error {
	c := &session{GoSNMP: p.client(ctx), decode: decode}
	err := c.Connect()
	if err == nil {
		conn := c.Conn
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
		err = requests(c)
	}
	if err == nil || futago.CodeOf(err) == futago.CodeInvalid { // the caller's own refusal
		return err
	}
	const action = "check the agent and the node's SNMP settings"
	to, cause := netip.AddrPortFrom(p.Address, c.Port), cmp.Or(ctx.Err(), network.Cause(err))
	if errors.Is(cause, context.DeadlineExceeded) || strings.HasPrefix(cause.Error(), "request timeout") { // gosnmp's has no type
		return network.Refusedf(cause, action, "SNMP request to %s failed: no answer within the timeout", to)
	}
	return futago.Errorf(futago.CodeUnavailable, "SNMP request to %s failed", to).Wrap(cause).WithAction(action)
}

var (
	versions = map[string]gosnmp.SnmpVersion{"1": gosnmp.Version1, "": gosnmp.Version2c, "2c": gosnmp.Version2c, "3": gosnmp.Version3}
	digests  = map[string]gosnmp.SnmpV3AuthProtocol{
		"": gosnmp.NoAuth, "MD5": gosnmp.MD5, "SHA": gosnmp.SHA, "SHA-224": gosnmp.SHA224, "SHA-256": gosnmp.SHA256, "SHA-384": gosnmp.SHA384, "SHA-512": gosnmp.SHA512,
	}
	ciphers = map[string]gosnmp.SnmpV3PrivProtocol{
		"": gosnmp.NoPriv, "DES": gosnmp.DES, "AES": gosnmp.AES, "AES-192": gosnmp.AES192, "AES-256": gosnmp.AES256, "AES-192-C": gosnmp.AES192C, "AES-256-C": gosnmp.AES256C,
	}
)

func (p Probe) client(ctx context.Context) *gosnmp.GoSNMP {
	a := p.Access
	c := &gosnmp.GoSNMP{
		Context: ctx, Target: p.Address.String(), Port: cmp.Or(a.Port, 161), Version: versions[a.Version], Community: cmp.Or(a.Community.Reveal(), "public"),
		Timeout: cmp.Or(a.Timeout.D(), 3*time.Second), Retries: cmp.Or(a.Retries, 2),
		UseUnconnectedUDPSocket: true, // a device with several addresses may reply from another
	}
	if u := a.User; u != nil && c.Version == gosnmp.Version3 {
		c.SecurityModel, c.SecurityParameters = gosnmp.UserSecurityModel, &gosnmp.UsmSecurityParameters{
			UserName: u.Name, AuthenticationProtocol: digests[u.Auth], AuthenticationPassphrase: u.AuthPass.Reveal(),
			PrivacyProtocol: ciphers[u.Priv], PrivacyPassphrase: u.PrivPass.Reveal(),
		}
		if u.Priv != "" {
			c.MsgFlags = gosnmp.AuthPriv
		} else if u.Auth != "" {
			c.MsgFlags = gosnmp.AuthNoPriv
		}
	}
	return c
}

// bindings returns none for version 1's way of saying that there is no such variable.
func bindings(reply *gosnmp.SnmpPacket, err error) ([]gosnmp.SnmpPDU, error) {
	switch {
	case err != nil || reply.Error == gosnmp.NoSuchName:
		return nil, err
	case reply.Error != gosnmp.NoError:
		return nil, errors.New(reply.Error.String())
	case len(reply.Variables) == 0:
		return nil, errors.New("the reply has no variables")
	}
	return reply.Variables, nil
}

// session is the requests of one check.
type session struct {
	*gosnmp.GoSNMP
	decode func(oid string, b []byte) (string, bool)
	// bulkWorked and bulkFailed say what has happened to bulk requests so far.
	bulkWorked, bulkFailed bool
	// tableRows is how many rows the next column probably has, or 0.
	tableRows int
}

// next returns the variables after an OID, and the number to ask for next time. If a bulk request
// fails it asks for fewer, and at last for one: agents refuse large replies, and networks drop them.
func (c *session) next(oid string, count uint32) ([]gosnmp.SnmpPDU, uint32, error) {
	retries := c.Retries
	for c.Retries = 0; count > 1 && c.Context.Err() == nil; count = fewer(count) {
		if list, _ := bindings(c.GetBulk([]string{oid}, 0, count)); len(list) > 0 {
			c.Retries, c.bulkWorked = retries, true
			return list, count, nil
		}
		c.bulkFailed = true
	}
	c.Retries = retries
	list, err := bindings(c.GetNext([]string{oid}))
	return list, 1, err
}

func fewer(count uint32) uint32 {
	if count > smallBulk {
		return smallBulk
	}
	return 1
}

// needed limits a bulk request to the rest of a column and the variable that shows its end. Decoding more costs as much as the column.
func (c *session) needed(count uint32, read int) uint32 {
	if c.tableRows == 0 || read > c.tableRows {
		return count
	}
	const smallest = 2 // one would be no bulk request
	return min(count, uint32(max(c.tableRows-read+1, smallest)))
}

func (c *session) get(oid string) (map[string]Variable, error) {
	list, err := bindings(c.Get([]string{oid}))
	if len(list) == 0 || list[0].Value == nil {
		return nil, err
	}
	return map[string]Variable{"": c.convert(list[0])}, nil
}

// bulkSize is how many variables to ask for at first.
func (c *session) bulkSize() uint32 {
	if c.Version == gosnmp.Version1 || c.bulkFailed && !c.bulkWorked {
		return 1
	}
	return largeBulk
}

// walkAll reads the columns of a table, and those that follow it.
func (c *session) walkAll(columns []string, t *Table, into Reading) error {
	c.tableRows = t.rows
	first, err := c.walk(prefixOf(columns[0]))
	if err != nil {
		return err
	}
	into[columns[0]] = first
	c.tableRows, t.rows = len(first), len(first)
	together := Reading{}
	c.readTogether(t, columns[1:t.Columns], first, together)
	for i := 1; err == nil && i < len(columns); i++ {
		rows, isRead := together[columns[i]]
		if !isRead {
			rows, err = c.walk(prefixOf(columns[i]))
		}
		into[columns[i]] = rows
	}
	return err
}

// walk differs from the library's in that an error status is not the end of the table:
// missing rows would resolve their alerts.
func (c *session) walk(prefix string) (map[string]Variable, error) {
	count, rows := c.bulkSize(), map[string]Variable{}
	for last := strings.TrimSuffix(prefix, "."); len(rows) <= maxRows; {
		asked := c.needed(count, len(rows))
		list, worked, err := c.next(last, asked)
		if worked < asked {
			count = worked
		}
		if len(list) == 0 {
			return rows, err
		}
		for _, v := range list {
			index, inside := strings.CutPrefix(v.Name, prefix)
			if !inside || v.Type == gosnmp.EndOfMibView {
				return rows, nil
			}
			if _, repeated := rows[index]; repeated {
				return nil, fmt.Errorf("the agent returned %s twice", v.Name)
			}
			rows[index], last = c.convert(v), v.Name
		}
	}
	return nil, fmt.Errorf("%s has more than %d rows", prefix, maxRows)
}

func (c *session) convert(v gosnmp.SnmpPDU) Variable {
	if b, ok := v.Value.([]byte); ok {
		if text, ok := c.decode(v.Name, b); ok {
			return Variable{Text: strings.TrimRight(strings.ToValidUTF8(text[:min(len(text), maxText)], ""), "\x00")}
		}
		return Variable{Text: fmt.Sprintf("% X", b[:min(len(b), maxText/3)])}
	}
	if v.Value == nil {
		return Variable{}
	}
	return Variable{fmt.Sprint(v.Value), counterBits[v.Type]}
}

var counterBits = map[gosnmp.Asn1BER]int{gosnmp.Counter32: 32, gosnmp.Counter64: 64}
