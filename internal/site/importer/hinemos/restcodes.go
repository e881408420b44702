package hinemos

import (
	"strconv"
	"strings"
	"sync"
)

// enumerations has the REST API's names, by the fields that have them. A name's code is
// its position, unless it has its own.
const enumerations = `
type: JOBUNIT JOBNET JOB FILEJOB JOBUNIT_UNREFERABLE REFERJOB MANAGER REFERJOBNET APPROVALJOB MONITORJOB RESOURCEJOB JOBLINKSENDJOB JOBLINKRCVJOB FILECHECKJOB RPAJOB
type: JOB_END_STATUS JOB_END_VALUE TIME START_MINUTE JOB_PARAMETER CROSS_SESSION_JOB_END_STATUS CROSS_SESSION_JOB_END_VALUE JOB_RETURN_VALUE
type: SYSTEM_JOB SYSTEM_NODE USER RUNTIME
status endStatus skipEndStatus exclusiveBranchEndStatus calendarEndStatus jobRetryEndStatus commandRetryEndStatus: NORMAL WARNING ABNORMAL ANY=4
startDelayOperationEndStatus endDelayOperationEndStatus: NORMAL WARNING ABNORMAL
priority beginPriority normalPriority warnPriority abnormalPriority startDelayNotifyPriority endDelayNotifyPriority: CRITICAL UNKNOWN WARNING INFO NONE
priorityUnspecified priorityAnyVarBind: CRITICAL UNKNOWN WARNING INFO
condition conditionType startDelayConditionType endDelayConditionType: AND OR
decisionCondition: EQUAL_NUMERIC NOT_EQUAL_NUMERIC GREATER_THAN GREATER_THAN_OR_EQUAL_TO LESS_THAN LESS_THAN_OR_EQUAL_TO EQUAL_STRING NOT_EQUAL_STRING IN_NUMERIC NOT_IN_NUMERIC
startDelayOperationType endDelayOperationType: STOP_AT_ONCE STOP_SUSPEND=2 STOP_SKIP=4 STOP_WAIT=6 STOP_SET_END_VALUE=10 STOP_SET_END_VALUE_FORCE=13
multiplicityOperation: WAIT END=300
processingMethod: ALL_NODE RETRY ANY_NODE
stopType: EXECUTE_COMMAND DESTROY_PROCESS
scheduleType: DAY=1 WEEK=2 REPEAT=3 INTERVAL=4
eventType: CREATE DELETE MODIFY
ipAddressVersion: IPV4=4 IPV6=6
snmpVersion: TYPE_V1 TYPE_V2 TYPE_V3=3
snmpAuthProtocol snmpPrivProtocol: NONE= SHA224=SHA-224 SHA256=SHA-256 SHA384=SHA-384 SHA512=SHA-512 AES192=AES-192 AES256=AES-256
wbemProtocol: NONE= HTTP=http
dayType: ALL_DAY DAY_OF_WEEK DAY CALENDAR_PATTERN
weekNo: - SUNDAY MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY
weekXth: EVERY_WEEK FIRST_WEEK SECOND_WEEK THIRD_WEEK FOURTH_WEEK FIFTH_WEEK
notifyType: STATUS EVENT MAIL JOB LOG_ESCALATE COMMAND INFRA REST CLOUD MESSAGE
renotifyType: ALWAYS_NOTIFY PERIOD NO_NOTIFY
notifyJobType: DIRECT JOB_LINK_SEND
jobExecFacilityFlg escalateFacilityFlg: GENERATION FIX
commandSettingType: DIRECT_COMMAND=1 CHOICE_TEMPLATE=2
infoSyslogFacility warnSyslogFacility criticalSyslogFacility unknownSyslogFacility: KERN USER=8 MAIL=16 DAEMON=24 AUTH=32 SYSLOG=40 LPR=48 NEWS=56 UUCP=64 CRON=72 AUTHPRIV=80
infoSyslogFacility warnSyslogFacility criticalSyslogFacility unknownSyslogFacility: FTP=88 LOCAL0=128 LOCAL1=136 LOCAL2=144 LOCAL3=152 LOCAL4=160 LOCAL5=168 LOCAL6=176 LOCAL7=184
sendHttpMethodType: GET POST PUT DELETE
monitorType: TRUTH NUMERIC STRING TRAP SCENARIO BINARY
runInterval: NONE SEC_30=30 MIN_01=60 MIN_05=300 MIN_10=600 MIN_30=1800 MIN_60=3600
commandExecTypeCode: INDIVIDUAL SELECTED
convertFlg: NONE DELTA
monitorNumericType: BASIC=
serviceId: - TCP FTP SMTP SMTPS POP3 POP3S IMAP IMAPS NTP DNS
version: V1 V2C_V3
truthValue: FALSE_VALUE TRUE_VALUE
priorityChangeJudgmentType priorityChangeFailureType: NOT_PRIORITY_CHANGE`

var codes = sync.OnceValue(func() map[[2]string]string {
	all := map[[2]string]string{}
	for line := range strings.Lines(enumerations) {
		fields, names, _ := strings.Cut(line, ":")
		for i, entry := range strings.Fields(names) {
			name, code, own := strings.Cut(entry, "=")
			if !own {
				code = strconv.Itoa(i)
			}
			for field := range strings.FieldsSeq(fields) {
				all[[2]string{field, name}] = code
			}
		}
	}
	return all
})

// code returns the export's form of a value. An unknown name stays, so the converter reports it.
func code(field, value string) string {
	if code, ok := codes()[[2]string{field, value}]; ok {
		return code
	}
	return value
}
