/** Figures and tables for papers, as SVG, PDF and LaTeX. Begin with {@link laconic.report.paper.FigureFile}. */
package laconic.report.paper;
