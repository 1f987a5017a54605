// SPDX-License-Identifier: Apache-2.0
import { Component } from "react";
import type { ReactNode } from "react";

import { Button } from "./controls";
import { Empty } from "./states";

interface State {
  failure?: string;
}

// Without it, React unmounts the whole console when one view throws.
export class ErrorBoundary extends Component<{ children: ReactNode }, State> {
  state: State = {};

  static getDerivedStateFromError(thrown: unknown): State {
    return { failure: String(thrown) };
  }

  componentDidMount(): void {
    addEventListener("hashchange", this.retry);
  }

  componentWillUnmount(): void {
    removeEventListener("hashchange", this.retry);
  }

  retry = (): void => {
    if (this.state.failure !== undefined) this.setState({ failure: undefined });
  };

  render(): ReactNode {
    if (this.state.failure === undefined) return this.props.children;
    return (
      <div role="alert">
        <Empty
          icon="warning"
          title="This view could not be shown"
          action={<Button onClick={this.retry}>Try again</Button>}
        >
          This is a bug in the console; the other pages still work. {this.state.failure}
        </Empty>
      </div>
    );
  }
}
