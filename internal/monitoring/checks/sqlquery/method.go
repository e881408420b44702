package sqlquery

import (
	"encoding/binary"
	"errors"
	"io"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Method is how a server has checked an account.
type Method int

// The methods.
const (
	// MayAskDirectory is a password in clear text, GSS, any sign-in to SQL Server, or an unknown method.
	MayAskDirectory Method = iota
	// OwnPassword is a challenge, which only a server that stores the password can check.
	OwnPassword
	// NoPassword is a decision without a password, such as that of PostgreSQL's ident.
	NoPassword
)

// RejectionError is an error of a sign-in with the server's method.
type RejectionError struct {
	error
	Method Method
}

func (e *RejectionError) Unwrap() error { return e.error }

// firstReply keeps the beginning of what PostgreSQL sends: the type of a message, its length, and the kind of authentication.
type firstReply struct {
	from io.Reader
	head []byte
}

const firstReplyBytes = 9

func (r *firstReply) Read(b []byte) (int, error) {
	n, err := r.from.Read(b)
	r.head = append(r.head, b[:min(n, firstReplyBytes-len(r.head))]...)
	return n, err
}

// method returns how the server has checked the account. The MySQL driver never sends a password in clear text.
func (p Query) method() Method {
	head := p.reply.head
	switch {
	case p.Driver == "mysql":
		return OwnPassword
	case len(head) < firstReplyBytes:
		return MayAskDirectory
	case head[0] == 'E':
		return NoPassword
	}
	kind := binary.BigEndian.Uint32(head[5:])
	if head[0] == 'R' && (kind == pgproto3.AuthTypeMD5Password || kind == pgproto3.AuthTypeSASL) {
		return OwnPassword
	}
	return MayAskDirectory
}

// MethodOf returns the method of the sign-in that has failed with an error.
func MethodOf(err error) Method {
	if e, ok := errors.AsType[*RejectionError](err); ok {
		return e.Method
	}
	return MayAskDirectory
}

// NeedsRule reports whether PostgreSQL has refused an account because no line of pg_hba.conf asks for its password.
func NeedsRule(err error) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && e.Code == "28000" && MethodOf(err) == NoPassword
}
