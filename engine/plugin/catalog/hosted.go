package catalog

import (
	"context"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Hosted is the category of the plugins that run from the user's jars. All and Categories leave them out.
const Hosted Category = "hosted"

var hostedSummary = advice.Define("Hosted: runs from a jar of this installation. Its guarantee is as the connector gives; not verified.")

// HostedSpec describes a hosted plugin without its options, and starts no JVM.
func HostedSpec(h *plugin.Hosted) *option.Spec {
	return &option.Spec{Kind: h.Kind, Name: h.Name, Summary: hostedSummary, Category: string(Hosted)}
}

// DescribeHosted is HostedSpec with the options that the jar declares. It returns a spec without them along with an error.
func DescribeHosted(ctx context.Context, h *plugin.Hosted) (*option.Spec, error) {
	spec := HostedSpec(h)
	declared, err := h.Describe(ctx)
	if err != nil {
		return spec, fmt.Errorf("read the options of %s from its jar: %w", h.Name, err)
	}
	spec.Options = declared.Options
	spec.Rules = declared.Rules
	return spec, nil
}

// nativeSpec is plugin.FindSpec without the hosted plugins.
func nativeSpec(kind, name string) *option.Spec {
	if plugin.FindHosted(kind, name) != nil {
		return nil
	}
	return plugin.FindSpec(kind, name)
}

var (
	howToHost     = advice.Define("SeaTunnel has it; to host it, copy its jar and plugin-mapping.properties to $SEATUNNEL_HOME/connectors")
	onlySeaTunnel = advice.Define("SeaTunnel has it, Seikan does not")
)

// Availability says who has an unsupported plugin, and how to host it if that is possible.
func (e Entry) Availability() string {
	if e.Kind == "transform" || e.Spec != nil {
		return onlySeaTunnel
	}
	return howToHost
}
