import { createRoot } from "react-dom/client";
import "uplot/dist/uPlot.min.css";
import { App } from "./shell/App";
import "./shell/base.css";
import "./parts/parts.css";
import "./parts/text.css";
import "./activity/activity.css";
import "./logs/logs.css";
import "./shell/phone.css";

const root = document.getElementById("root");
if (root) createRoot(root).render(<App />);
