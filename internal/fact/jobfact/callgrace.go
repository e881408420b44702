package jobfact

// What an outage of the managers does to a call that is due.
var (
	CallExtended = declare("call-extended", "due until",
		"waiting for the call that is due at {due}; an outage of the managers has extended its grace until {until}",
		"{due} に予定された報告を待っています。マネージャーが停止していたため、猶予を {until} まで延長しました")
	CallMayBeLost = declare("call-may-be-lost", "from until",
		"a call may have been lost, because the managers were unavailable from {from} to {until}",
		"{from} から {until} までマネージャーが停止していたため、報告が失われた可能性があります")
)
