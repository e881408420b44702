// Package provider implements every resource from the generated kinds.json, so it has no code for any one kind.
package provider

import (
	"cmp"
	"context"
	"os"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

type futagoProvider struct{ version string }

// New returns the constructor of the provider.
func New(version string) func() provider.Provider {
	return func() provider.Provider { return futagoProvider{version} }
}

func (p futagoProvider) Metadata(_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse) {
	resp.TypeName, resp.Version = "futago", p.version
}

func (futagoProvider) Schema(_ context.Context, _ provider.SchemaRequest, resp *provider.SchemaResponse) {
	resp.Schema = schema.Schema{Attributes: map[string]schema.Attribute{
		"api":   schema.ListAttribute{Optional: true, ElementType: types.StringType, Description: "Both managers, as HOST:PORT. Default: FUTAGO_API."},
		"ca":    schema.StringAttribute{Optional: true, Description: "File with the cluster's CA certificate. Default: FUTAGO_CA, or the system's CAs."},
		"token": schema.StringAttribute{Optional: true, Sensitive: true, Description: "An API token. Default: FUTAGO_TOKEN."},
		"force": schema.BoolAttribute{Optional: true, Description: "Also remove objects that are in use, and what exists only for a removed node or template."},
	}}
}

type settings struct {
	API   []string     `tfsdk:"api"`
	CA    types.String `tfsdk:"ca"`
	Token types.String `tfsdk:"token"`
	Force types.Bool   `tfsdk:"force"`
}

func (p futagoProvider) Configure(ctx context.Context, req provider.ConfigureRequest, resp *provider.ConfigureResponse) {
	if !req.Config.Raw.IsFullyKnown() {
		return // new resources can be planned without a client
	}
	var s settings
	resp.Diagnostics.Append(req.Config.Get(ctx, &s)...)
	if len(s.API) == 0 {
		s.API = strings.Fields(strings.ReplaceAll(os.Getenv("FUTAGO_API"), ",", " "))
	}
	token := strings.TrimSpace(cmp.Or(s.Token.ValueString(), os.Getenv("FUTAGO_TOKEN")))
	c, err := newClient(s.API, cmp.Or(s.CA.ValueString(), os.Getenv("FUTAGO_CA")), token)
	if err != nil {
		resp.Diagnostics.AddError("Cannot connect to Futago", err.Error())
		return
	}
	c.agent, c.force = "terraform-provider-futago/"+p.version, s.Force.ValueBool()
	resp.ResourceData = c
}

func (futagoProvider) Resources(context.Context) (list []func() resource.Resource) {
	for _, k := range kinds() {
		list = append(list, func() resource.Resource { return &object{kind: k} })
	}
	return list
}

func (futagoProvider) DataSources(context.Context) []func() datasource.DataSource { return nil }
