package hinemos

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
)

// The REST API's objects are renamed and moved into the shape of the export. None is copied
// field by field, so a field that is unknown here reaches the report.

// take removes and returns the children of some names.
func (e *element) take(names string) (taken []*element) {
	for name := range strings.FieldsSeq(names) {
		if list := e.all(name); list != nil {
			taken, e.children = append(taken, list...), slices.DeleteFunc(e.children, func(child *element) bool { return child.name == name })
		}
	}
	return taken
}

// flatten replaces a child by its renamed settings.
func (e *element) flatten(name, pairs string) {
	for _, child := range e.take(name) {
		child.rename(pairs)
		e.children = append(e.children, child.children...)
	}
}

// renameIn is rename in each child of a name.
func (e *element) renameIn(name, pairs string) {
	for _, child := range e.all(name) {
		child.rename(pairs)
	}
}

func (e *element) dropBookkeeping() {
	e.take("createUserId createDatetime createDate modifyUserId modifyDatetime modifyDate displaySortOrder builtInFlg notReferFlg searchTarget")
	for _, child := range e.children {
		if child.children != nil {
			child.dropBookkeeping()
		}
	}
}

func (r *restReader) add(root, name string, items ...*element) {
	i := slices.IndexFunc(r.documents, func(d document) bool { return d.root.name == root })
	if i < 0 {
		i, r.documents = len(r.documents), append(r.documents, document{"the REST API", &element{name: root}})
	}
	for _, e := range items {
		e.dropBookkeeping()
		e.name, r.documents[i].root.children = name, append(r.documents[i].root.children, e)
	}
}

func (r *restReader) repository(ctx context.Context) {
	for _, reply := range r.get(ctx, "repository/node_withoutNodeConfigInfo") {
		heads := reply.all("nodeInfoList")
		if reply.child("facilityId") != nil { // a plain list
			heads = []*element{reply}
		}
		for _, head := range heads {
			for _, n := range r.get(ctx, "repository/node/"+url.PathEscape(head.word("facilityId"))) {
				n.rename("valid=validFlg ipmiRetries=ipmiRetryCount winrmRetries=winrmRetryCount nodeHostnameInfo=HostnameInfo nodeVariableInfo=NodeVariableInfo nodeNoteInfo=NoteInfo")
				n.flatten("nodeOsInfo", "")
				r.add("RepositoryNode", "NodeInfo", n)
			}
		}
	}
	r.scopes(r.get(ctx, "repository/facility_tree"), nil)
}

func (r *restReader) scopes(items []*element, parent *element) {
	for _, item := range items {
		switch e := item.child("data"); e.word("facilityType") {
		case "TYPE_NODE":
			if member := (&element{name: "ScopeNodeInfo"}); parent != nil {
				member.set("nodeFacilityId", e.word("facilityId"))
				parent.children = append(parent.children, member)
			}
		case "TYPE_SCOPE":
			if !e.flag("builtInFlg") {
				e.take("valid")
				e.set("parentFacilityId", parent.word("facilityId"))
				r.add("RepositoryScope", "ScopeInfo", e)
				r.scopes(item.all("children"), e)
			}
		default:
			r.scopes(item.all("children"), nil)
		}
	}
}

// details reads each entry of a list on its own, because lists leave out parts.
func (r *restReader) details(ctx context.Context, path, id string) (list []*element) {
	for _, head := range r.get(ctx, path) {
		list = append(list, r.get(ctx, path+"/"+url.PathEscape(head.word(id)))...)
	}
	return list
}

func (r *restReader) platform(ctx context.Context, zoneOffset string) {
	for _, e := range r.details(ctx, "calendar/calendar", "calendarId") {
		for _, d := range e.all("calendarDetailList") {
			d.name = "calendarDetailInfo"
			d.rename("calPatternId=calendarPatternId")
			d.take("calPatternInfo") // a copy
		}
		r.add("calendar", "calendarInfo", e)
	}
	for _, e := range r.details(ctx, "calendar/pattern", "calendarPatternId") {
		e.rename("calPatternDetailInfoEntities=calendarPatternDetailInfo")
		r.add("calendarPattern", "calendarPatternInfo", e)
	}
	zone := &element{}
	zone.set("key", "common.timezone")
	zone.set("value", zoneOffset)
	r.add("HinemosProperty", "HinemosPropertyInfo", zone)
	for _, e := range r.get(ctx, "common/hinemosProperty") {
		e.take("type")
		if e.word("key") != "common.timezone" {
			r.add("HinemosProperty", "HinemosPropertyInfo", e)
		}
	}
	r.add("maintenance", "maintenanceInfo", r.get(ctx, "maintenance/maintenance")...)
	r.notifications(ctx)
	r.accounts(ctx)
}

func (r *restReader) notifications(ctx context.Context) {
	for _, head := range r.get(ctx, "notify/notify") {
		list := []*element{head}
		if path := map[int]string{byMail: "mail", byJob: "job", bySyslog: "logEscalate", byCommand: "command", byREST: "rest"}[head.number("notifyType", 0)]; path != "" {
			list = r.get(ctx, "notify/"+path+"/"+url.PathEscape(head.word("notifyId")))
		}
		for _, e := range list {
			detailOf(e).rename("jobExecFacilityId=jobExecFacility escalateFacilityId=escalateFacility escalateFacilityFlg=esaclateFacilityFlg")
		}
		r.add("notify", "notifyInfo", list...)
	}
	r.add("mailTemplate", "mailTemplateInfo", r.get(ctx, "common/mailTemplate")...)
	for _, e := range r.details(ctx, "common/restAccess", "restAccessId") {
		if auth := e.child("authType"); auth != nil { // an HTTP scenario's authType stays a name
			auth.text = cmp.Or(map[string]string{"NONE": "0", "BASIC": "1", "URL": "2"}[auth.text], auth.text)
		}
		r.add("restAccess", "restAccessInfo", e)
	}
}

func (r *restReader) accounts(ctx context.Context) {
	for _, role := range r.details(ctx, "access/role", "roleId") {
		id := role.word("roleId")
		for _, user := range role.take("userInfoList") {
			user.children = user.take("userId") // the rest is a copy
			user.set("roleId", id)
			r.add("AccountRoleUser", "RoleUserInfo", user)
		}
		role.take("roleType systemPrivilegeList")
		for _, p := range r.get(ctx, "access/systemPrivilegeRole_systemPrevilige/"+url.PathEscape(id)) {
			p.take("editType")
			p.set("roleId", id)
			r.add("SystemPrivilege", "SystemPrivilegeInfo", p)
		}
		r.add("Role", "RoleInfo", role)
	}
	r.add("User", "UserInfo", r.get(ctx, "access/user")...)
	r.add("ObjectPrivilege", "ObjectPrivilegeInfo", r.get(ctx, "access/objectPrivilege")...)
}

func (r *restReader) monitors(ctx context.Context) {
	for _, head := range r.details(ctx, "monitorsetting/monitor", "monitorId") {
		head.rename("notifyRelationList=notifyId numericValueInfo=numericValue stringValueInfo=stringValue truthValueInfo=truthValue trapCheckInfo=snmpTrapCheckInfo")
		head.renameIn("numericValue", "monitorNumericType=numericType")
		head.name = "monitor"
		e := &element{children: append(head.take("numericValue stringValue truthValue"), head)}
		kind := cmp.Or(map[string]string{"MON_AGT_B": "agent", "MON_SYSLOG_S": "syslog"}[head.word("monitorTypeId")], head.word("monitorTypeId")+" ")
		for name := range monitorTypes() {
			for _, info := range head.take(name + "CheckInfo") {
				info.rename("commandExecTypeCode=executeType monitorTrapValueInfoEntities=trapValueInfos logName=log pages=pageValue " +
					"patternHead=filePatternHead patternTail=filePatternTail maxBytes=fileMaxBytes")
				info.renameIn("trapValueInfos", "procVarbindSpecified=processingVarbindSpecified priorityAnyVarBind=priorityAnyVarbind")
				info.renameIn("pageValue", "patterns=patternValue variables=variableValue")
				kind, info.name, e.children = name, name+"Info", append(e.children, info)
			}
		}
		r.add(kind+"Monitors", monitorElement(kind), e)
	}
}

func (r *restReader) jobs(ctx context.Context) {
	r.add("JobQueueList", "JobQueueInfo", r.get(ctx, "job/setting/queue")...)
	r.jobTree(r.get(ctx, "job/setting/job_treeFull"), "TOP")
	for _, head := range r.get(ctx, "job/setting/kick") {
		kind := map[string]string{"SCHEDULE": "Schedule", "FILECHECK": "FileCheck", "MANUAL": "Manual"}[head.word("type")]
		if kind == "" {
			r.add(head.word("type")+" kicks", "job kick", head)
			continue
		}
		for _, data := range r.get(ctx, "job/setting/kick/"+strings.ToLower(kind)+"/"+url.PathEscape(head.word("id"))) {
			data.take("jobName type")
			data.name = kind + "Data"
			e := &element{children: append(data.take("id name jobId jobunitId valid calendarId jobRuntimeParamList"), data)}
			e.rename("valid=validFlg calendarId=calId jobRuntimeParamList=jobRuntimeInfos")
			e.renameIn("jobRuntimeInfos", "value=defaultValue jobRuntimeParamDetailList=JobRuntimeDetailInfos")
			r.add(kind+"List", kind+"Info", e)
		}
	}
}

func (r *restReader) jobTree(items []*element, parent string) {
	for _, item := range items {
		e := item.child("data")
		if kind := e.word("type"); e == nil || kind == "COMPOSITE" || kind == code("type", "MANAGER") {
			r.jobTree(item.all("children"), parent)
			continue
		}
		flattenJob(e)
		e.set("parentJobId", parent)
		r.add("jobMasters", "JobInfo", e)
		r.jobTree(item.all("children"), e.word("id"))
	}
}

func flattenJob(e *element) {
	e.take("isWaitRuleChanged isReferJobChanged")
	for _, s := range e.take("endStatus") {
		p := strings.TrimSuffix(strings.ToLower(s.word("type")), "ing") + "EndValue"
		s.take("type")
		s.rename("value=" + p + " startRangeValue=" + p + "From endRangeValue=" + p + "To")
		e.children = append(e.children, s.children...)
	}
	e.flatten("waitRule", "condition=conditionType endCondition=unmatchEndFlg endStatus=unmatchEndStatus endValue=unmatchEndValue exclusiveBranchNextJobOrderList=exclusiveJobValue")
	e.flatten(map[int]string{typeCommand: "command", typeTransfer: "file", typeMonitor: "monitor"}[e.number("type", -1)],
		"facilityID=facilityId processingMethod=processMode user=effectiveUser srcFacilityID=srcFacilityId destFacilityID=destFacilityId "+
			"normalJobOutputInfo=normalJobOutput errorJobOutputInfo=errorJobOutput jobCommandParamList=commandParam envVariable=envVariableInfo")
	e.flatten("jobFileCheck", "facilityID=fileCheckFacilityId processingMethod=fileCheckProcessMode successEndValue=fileCheckSuccessEndValue "+
		"failureEndFlg=fileCheckFailureEndFlg failureWaitTime=fileCheckFailureWaitTime failureEndValue=fileCheckFailureEndValue")
	e.rename("referJobUnitId=referJobunitId registered=registeredModule isUseApprovalReqSentence=useApprovalReqSentence")
	e.renameIn("param", "type=paramType")
	e.renameIn("normalJobOutput", "valid=validFlg")
	e.renameIn("errorJobOutput", "valid=validFlg")
	for _, next := range e.all("exclusiveJobValue") {
		next.take("jobunitId jobId jobunit_id job_id")
		next.rename("next_job_id=nextJobId")
	}
	for _, group := range e.all("objectGroup") {
		group.take("isGroup")
		for _, w := range group.all("jobObjectList") {
			w.name = "objectInfo"
			w.take("jobName")
		}
	}
}
