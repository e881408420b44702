package winrm

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/run/signin"
)

// The steps at which a request can fail.
const (
	stepName        = "name"
	stepListener    = "listener"
	stepFirewall    = "firewall"
	stepCertificate = "certificate"
	stepScheme      = "scheme"
	stepEncryption  = "encryption"
	stepCredentials = "credentials"
	stepKerberos    = "kerberos"
	stepAccess      = "access"
	stepQuota       = "quota"
	stepRequest     = "request"
	stepReply       = "reply"
)

const (
	fixUnencrypted = `use auth: ntlm or tls: true, or run: Set-Item WSMan:\localhost\Service\AllowUnencrypted $true`
	fixTokenFilter = `the user must be an administrator; UAC filters the token of a local one unless you run: ` +
		`reg add HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System /v LocalAccountTokenFilterPolicy /t REG_DWORD /d 1 /f`
)

// WSManFault codes.
const (
	codeAccessDenied = 5
	codeKeyDeleted   = 0x800703FA // while Windows unloads the user's profile
	codeTimedOut     = 0x80338029
	codeNoShell      = 0x8033805B
	codeFirstQuota   = 0x803381A5 // shells, then operations, user load and system load
	codeLastQuota    = 0x803381A8
)

// failure names the step that failed and how to fix it.
type failure struct {
	step, problem, fix string
	otherPrincipal     bool // another service principal may work
	// Of a SOAP fault.
	subcode string
	code    uint32
}

func (f *failure) Error() string {
	return strings.TrimSuffix(fmt.Sprintf("WinRM %s: %s; %s", f.step, f.problem, f.fix), "; ")
}

func faultOf(err error) failure {
	if f, ok := errors.AsType[*failure](err); ok {
		return *f
	}
	return failure{}
}

func badReply(format string, args ...any) error {
	return &failure{step: stepReply, problem: fmt.Sprintf(format, args...)}
}

func timedOut(err error) bool {
	f := faultOf(err)
	return f.subcode == "TimedOut" || f.code == codeTimedOut
}

// Uncertain reports whether the host may have acted on a request that failed.
func Uncertain(err error) bool { return faultOf(err).step == stepReply || timedOut(err) }

// Temporary reports whether a later attempt may succeed. Rejected credentials are not
// temporary, because retries would lock the account.
func Temporary(err error) bool {
	switch faultOf(err).step {
	case stepName, stepListener, stepFirewall, stepKerberos, stepQuota:
		return true
	}
	return Uncertain(err) || faultOf(err).code == codeKeyDeleted
}

// Rejected reports whether the host has rejected the credentials, or they rest after a rejection.
func Rejected(err error) bool {
	_, rests := errors.AsType[*signin.Error](err)
	return rests || faultOf(err).step == stepCredentials
}

func faultError(fault *element) error {
	detail, subcode := fault.find("Detail", "WSManFault"), fault.find("Code", "Subcode", "Value").value()
	code, _ := strconv.ParseUint(detail.attribute("Code"), 10, 32) // optional
	f := &failure{step: stepRequest, subcode: subcode[strings.IndexByte(subcode, ':')+1:], code: uint32(code)}
	f.problem = fmt.Sprintf("%.1000s (%s, 0x%08X)", cmp.Or(fault.find("Reason", "Text").value(), detail.find("Message").innerText()), f.subcode, code)
	switch {
	case f.subcode == "AccessDenied" || code == codeAccessDenied:
		f.step, f.fix = stepAccess, fixTokenFilter
	case code == codeFirstQuota+1:
		f.step, f.fix = stepQuota, `raise that quota, for example: Set-Item WSMan:\localhost\Service\MaxConcurrentOperationsPerUser 3000`
	case code == codeFirstQuota+2 || code == codeLastQuota:
		f.step, f.fix = stepQuota, "the host limits the rate of requests; run fewer checks and jobs there at once"
	case f.subcode == "QuotaLimit" || code == codeFirstQuota:
		f.step, f.fix = stepQuota, `raise that quota, for example: Set-Item WSMan:\localhost\Shell\MaxShellsPerUser 100`
	}
	return f
}

// statusError explains a reply that carries no envelope.
func (c *Client) statusError(r reply) error {
	switch {
	case r.status == http.StatusUnauthorized:
		return c.rejection(r)
	case r.status == http.StatusRequestEntityTooLarge:
		return &failure{step: stepRequest, problem: "the request exceeds the host's envelope size", fix: `run: Set-Item WSMan:\localhost\MaxEnvelopeSizekb 500`}
	case r.status == http.StatusNotFound:
		return &failure{step: stepListener, problem: c.url() + " is not a WinRM listener", fix: c.fixListener()}
	case r.status != http.StatusOK && !r.soap:
		return badReply("HTTP status %d", r.status)
	}
	return nil
}

func (c *Client) fixListener() string {
	if c.access.TLS {
		return "run: winrm quickconfig -transport:https"
	}
	return "run: winrm quickconfig"
}

func (c *Client) rejection(r reply) error {
	scheme := map[string]string{"basic": "Basic", "ntlm": "Negotiate", "kerberos": "Kerberos"}[c.access.Auth]
	if offered := strings.Join(r.challenges, ", "); offered != "" && !strings.Contains(offered, scheme) {
		return &failure{step: stepScheme, problem: fmt.Sprintf("%s authentication is disabled; the host offers %.100s", scheme, offered), fix: `run: Set-Item WSMan:\localhost\Service\Auth\` + scheme + " $true"}
	}
	return &failure{step: stepCredentials, problem: "the host rejected user " + c.access.User, fix: "check winrm.user and winrm.password, and whether the account is locked with: net user NAME"}
}
